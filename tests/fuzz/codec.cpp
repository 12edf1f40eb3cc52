
#include "core/wire/peer/codec.hpp"

#include <algorithm>

#include "core/state/snapshot/message_codec.hpp"
#include "core/wire/frame.hpp"
#include "core/wire/peer/relay.hpp"
#include "core/wire/peer/report.hpp"
#include "tests/fuzz/targets.hpp"
#include "tests/fuzz/wire_samples.hpp"

namespace fuzz {
namespace {

template <class T>
bool encodes_to_the_same(const base::Result<T>& decoded, std::string_view bytes) {
  if (decoded.ok()) CHECK(wire::encode(decoded.value()) == bytes);
  return decoded.ok();
}

template <class T>
std::string encode_at(const T& value, base::Level level) {
  return wire::encode(value, level);
}
std::string encode_at(const wire::ClientRequest& request, base::Level level) {
  return wire::encode(request, level, lock::kMessageCodec);
}
std::string encode_at(const std::vector<lock::Command>& commands, base::Level level) {
  return wire::encode(lock::kMessageCodec, commands, level);
}

template <auto decode>
auto with_messages(std::string_view bytes, base::Level level) {
  return decode(lock::kMessageCodec, bytes, level);
}

template <class T>
int reserved_flags(const T&) {
  return 0;
}
int reserved_flags(const wire::ClientRequest& request) {
  return lock::query_in<lock::GetBackup>(request.request) != nullptr ? 3 : 0;
}
int reserved_flags(const wire::ServerReply& reply) {
  return base::holds_alternative<lock::Queued>(reply.reply) ? 1 : 0;
}

// A reserved flag that was read as false is written as true. No other byte may differ.
bool is_rewritten(std::string_view read, std::string_view written, int reserved) {
  return std::ranges::equal(read, written, [&](char before, char after) {
    return before == after || (before == 0 && after == 1 && reserved-- > 0);
  });
}

template <auto decode>
bool at_each_level(std::string_view bytes) {
  bool is_accepted = false;
  for (auto level = base::kLevelFirst; level <= base::kLevelNewest; level = level.next()) {
    const auto decoded = decode(bytes, level);
    if (!decoded.ok()) continue;
    is_accepted = true;
    const auto written = encode_at(decoded.value(), level);
    if (is_rewritten(bytes, written, reserved_flags(decoded.value()))) continue;
    // Level 3 reads a refusal of a later level, but writes its text. That is another value, and a stable one.
    const auto again = decode(written, level);
    CHECK(level == base::kLevelThird && again.ok() && again.value() != decoded.value());
    CHECK(encode_at(again.value(), level) == written);
  }
  return is_accepted;
}

bool peer_hello(std::string_view bytes) {
  return encodes_to_the_same(wire::decode_peer_hello(bytes), bytes);
}
bool client_hello(std::string_view bytes) {
  const auto hello = wire::decode_client_hello(bytes);
  if (hello.ok()) CHECK(bytes.starts_with(wire::encode(hello.value())));
  return hello.ok();
}
bool server_hello(std::string_view bytes) {
  const auto hello = wire::decode_server_hello(bytes);
  if (hello.ok()) CHECK(bytes.starts_with(wire::encode(hello.value())));
  return hello.ok();
}
bool entry(std::string_view bytes) {
  return encodes_to_the_same(wire::decode_entry(bytes), bytes);
}
bool snapshot_meta(std::string_view bytes) {
  return encodes_to_the_same(wire::decode_snapshot_meta(bytes), bytes);
}
bool relay(std::string_view bytes) {
  return encodes_to_the_same(wire::decode_relay(bytes), bytes);
}
bool group_report(std::string_view bytes) {
  return encodes_to_the_same(wire::decode_report(bytes), bytes);
}
bool group_frame(std::string_view bytes) {
  const auto decoded = wire::out_of_group(bytes);
  if (decoded.ok()) CHECK(wire::in_group(decoded.value()) == bytes);
  return decoded.ok();
}

Inputs server_hello_samples() {
  return {wire::encode(wire::ServerHello{.cluster = base::ClusterId(7),
                                         .node = base::NodeId(3),
                                         .newest = base::kLevelNewest,
                                         .version = "1",
                                         .members = {"a:1"}})};
}

Inputs relay_samples() {
  using wire::RelayMessage;
  return {wire::encode(RelayMessage{1, wire::RelayedRequest{2, {"ci", repeat("k", 32)}, "r"}}),
          wire::encode(RelayMessage{1, wire::RelayedRequest{2, {"", "", true}, "", base::GroupId(3)}}),
          wire::encode(RelayMessage{1, wire::RelayedReply{2, "r", 3}}),
          wire::encode(RelayMessage{1, wire::RelayPoll{9, {{2, 0}, {5, 1}}}}),
          wire::encode(RelayMessage{1, wire::RelayLost{{2}}})};
}

Inputs report_samples() {
  const lock::SessionId one(1), other(2);
  const lock::Token token(7);
  const wire::Waits waits{{{one, other, "a"}}, {{one, {{other}, {token}}}, {other, {}}}, {{token, other}}};
  return {wire::encode(wire::Report{}),
          wire::encode(wire::Report{{{base::GroupId(1), 2, 3, 4, "m"}}, waits})};
}

Inputs group_frame_samples() {
  return {wire::in_group({base::GroupId(1), base::NodeId(2), base::NodeId(3), "message"})};
}

constexpr auto kPeerBytes = wire::kPayloadBytesMax, kClientBytes = wire::kClientPayloadBytesMax;

const Registration kCodecTargets({
    {.name = "message",
     .run = at_each_level<wire::decode_message>,
     .samples = message_samples,
     .bytes_max = kPeerBytes},
    {.name = "request",
     .run = at_each_level<wire::decode_request>,
     .samples = request_samples,
     .bytes_max = kClientBytes},
    {.name = "relayed_request",
     .run = at_each_level<with_messages<wire::decode_relayed_request>>,
     .samples = request_samples,
     .bytes_max = kClientBytes},
    {.name = "reply",
     .run = at_each_level<wire::decode_reply>,
     .samples = reply_samples,
     .bytes_max = kPeerBytes},
    {.name = "commands",
     .run = at_each_level<with_messages<wire::decode_commands>>,
     .samples = command_samples,
     .bytes_max = kClientBytes},
    {.name = "peer_hello", .run = peer_hello},
    {.name = "client_hello", .run = client_hello},
    {.name = "server_hello", .run = server_hello, .samples = server_hello_samples, .bytes_max = kPeerBytes},
    {.name = "entry", .run = entry},
    {.name = "snapshot_meta", .run = snapshot_meta},
    {.name = "relay", .run = relay, .samples = relay_samples, .bytes_max = kPeerBytes},
    {.name = "report", .run = group_report, .samples = report_samples, .bytes_max = kPeerBytes},
    {.name = "group_frame", .run = group_frame, .samples = group_frame_samples, .bytes_max = kPeerBytes},
});

}  // namespace
}  // namespace fuzz
