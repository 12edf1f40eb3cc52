#include "core/host/calls/reply_encoding.hpp"

#include "core/wire/frame.hpp"

namespace host {

std::string encode_answer(const wire::ServerReply& answer, base::Level level) {
  // A relay says a few numbers beside it.
  constexpr std::size_t kRelayBytes = 1'024;
  auto bytes = wire::encode(answer, level);
  if (bytes.size() + kRelayBytes <= wire::message_bytes_max(level)) return bytes;
  return wire::encode(wire::ServerReply{answer.call, refusal(lock::Code::reply_too_large)}, level);
}

}  // namespace host
