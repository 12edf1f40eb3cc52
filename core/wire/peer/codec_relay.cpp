#include "core/wire/archive.hpp"
#include "core/wire/frame.hpp"
#include "core/wire/peer/relay.hpp"
#include "core/wire/peer/report.hpp"

namespace wire {

std::string encode(const Report& m, base::Level level) {
  return write(m, level);
}
base::Result<Report> decode_report(std::string_view bytes, base::Level level) {
  return read<Report>(bytes, "a load report", level);
}

std::string encode(const RelayMessage& m) {
  return write(m);
}
base::Result<RelayMessage> decode_relay(std::string_view bytes) {
  return read<RelayMessage>(bytes, "a forwarded message", base::kLevelNewest);
}

std::string encode_reply(const ServerReply& reply, base::Level level) {
  // A relay message adds a few numbers to the reply.
  constexpr std::size_t kRelayBytes = 1'024;
  auto bytes = encode(reply, level);
  if (bytes.size() + kRelayBytes <= kMessageBytesMax) return bytes;
  return encode(ServerReply{reply.call, refusal(lock::Code::reply_too_large)}, level);
}

}  // namespace wire
