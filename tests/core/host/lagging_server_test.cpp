// The placement of leaders beside servers that reply to heartbeats, but store no new entries.
#include "core/wire/peer/codec.hpp"
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

bool is_append_of_first_group(const std::string& bytes) {
  if (wire::type_of_frame(bytes) != wire::FrameType::peer) return false;
  wire::FrameReader reader;
  reader.feed(bytes);
  const auto frame = reader.next().value().value();
  return base::holds_alternative<raft::Append>(wire::decode_message(frame.payload, frame.level).value());
}

// Server 1 leads both groups, and only servers 2 and 3 could take group 1 from it.
TEST_F(RemoteGroup, IsNotLedByAServerWhoseLogLagsUntilThatHasCaughtUp) {
  add_group();
  const auto has_moved = [&] {
    return std::ranges::any_of(std::array{2U, 3U}, [&](std::uint64_t server) {
      const auto* replica = cluster.at(server).host->replica(GroupId(1));
      return replica != nullptr && replica->status().is_leader;
    });
  };
  const auto moves_within = [&](base::Duration time) {
    for (const auto end = cluster.now + time; cluster.now < end && !has_moved();) cluster.run(100ms);
    return has_moved();
  };
  cluster.is_lost = [](NodeId to, const std::string& frame) {
    return (to == NodeId(2) || to == NodeId(3)) && is_append_of_first_group(frame);
  };
  take("a");
  cluster.run(2s);
  expect<lock::MapChanged>(lock::Admin(lock::ChangeMap{lock::SetPlacementPolicy{.is_manual = false}}));
  EXPECT_FALSE(moves_within(30s));

  cluster.is_lost = nullptr;
  EXPECT_TRUE(moves_within(120s));
}

}  // namespace
}  // namespace host
