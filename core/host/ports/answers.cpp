#include "core/host/ports/answers.hpp"

#include "core/wire/frame.hpp"

namespace host {

std::string encode_answer(const wire::ServerReply& answer, base::Level level) {
  // A relay says a few numbers beside it.
  constexpr std::size_t kRelayBytes = 1'024;
  auto bytes = wire::encode(answer, level);
  if (bytes.size() + kRelayBytes <= wire::message_bytes_max(level)) return bytes;
  const lock::Refused refusal{
      "the reply is too large, because names are spread over too many ranges: upgrade the client and all "
      "servers, or merge ranges with `lockctl groups move`"};
  return wire::encode(wire::ServerReply{answer.call, refusal}, level);
}

}  // namespace host
