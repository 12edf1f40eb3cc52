#include "core/host/calls/reply_encoding.hpp"

#include "core/wire/frame.hpp"

namespace host {

std::string encode_reply(const wire::ServerReply& reply, base::Level level) {
  // A relay message adds a few numbers to the reply.
  constexpr std::size_t kRelayBytes = 1'024;
  auto bytes = wire::encode(reply, level);
  if (bytes.size() + kRelayBytes <= wire::message_bytes_max(level)) return bytes;
  return wire::encode(wire::ServerReply{reply.call, refusal(lock::Code::reply_too_large)}, level);
}

void send_relay(Peers& peers, const Tuning& tuning, NodeId to, base::Level level,
                const wire::RelayMessage& message) {
  const auto payload = wire::encode(message);
  if (payload.size() <= wire::message_bytes_max(level))
    peers.send(to, wire::encode_frame(wire::FrameType::relay, payload, level, tuning.fragment_bytes));
}

}  // namespace host
