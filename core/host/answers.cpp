#include "core/host/answers.hpp"

#include "core/wire/frame.hpp"

namespace host {

std::string encode_answer(const wire::ServerReply& answer, base::Level level) {
  // A relay says a few numbers beside it.
  constexpr std::size_t kBytesMax = wire::kPayloadBytesMax - 1'024;
  auto bytes = wire::encode(answer, level);
  if (bytes.size() <= kBytesMax) return bytes;
  const lock::Refused refusal{
      "names live in too many ranges to be told: bring some together, by `lockctl groups move`"};
  return wire::encode(wire::ServerReply{answer.call, refusal}, level);
}

}  // namespace host
