#include "core/host/replicas/liveness.hpp"

#include <gtest/gtest.h>

namespace host {
namespace {

using namespace std::chrono_literals;

constexpr GroupId kOne{1}, kTwo{2};
using Servers = std::vector<NodeId>;

TEST(Liveness, SendsOneHeartbeatToEachServerWithAQuiescentGroup) {
  const Instant now{1h};
  Liveness leader({});
  EXPECT_EQ(leader.take_heartbeats(now), Servers());
  EXPECT_EQ(leader.wake_at(), base::kNever);
  leader.quiesce_as_leader(now, kOne, {NodeId(2), NodeId(3)});
  leader.quiesce_as_leader(now, kTwo, {NodeId(3), NodeId(7)});
  EXPECT_EQ(leader.take_heartbeats(now), (Servers{NodeId(2), NodeId(3), NodeId(7)}));
  EXPECT_EQ(leader.take_heartbeats(now), Servers());
  EXPECT_EQ(leader.wake_at(), now + 100ms);
  leader.forget(kOne);
  EXPECT_EQ(leader.take_heartbeats(now + 100ms), (Servers{NodeId(3), NodeId(7)}));
  leader.forget(kTwo);
  EXPECT_EQ(leader.wake_at(), base::kNever);
}

TEST(Liveness, TimesOutAllGroupsOfASilentLeader) {
  const Instant now{1h};
  Liveness follower({});
  follower.quiesce_as_follower(now, kOne, NodeId(1));
  follower.quiesce_as_follower(now, kTwo, NodeId(1));
  follower.on_frame(now + 500ms, NodeId(1));
  EXPECT_TRUE(follower.take_timed_out(now + 1s).empty());
  EXPECT_EQ(follower.wake_at(), now + 1100ms);
  const std::vector<std::pair<NodeId, GroupId>> both{{NodeId(1), kOne}, {NodeId(1), kTwo}};
  EXPECT_EQ(follower.take_timed_out(now + 1100ms), both);
  EXPECT_EQ(follower.wake_at(), base::kNever);
}

}  // namespace
}  // namespace host
