#include "core/host/replicas/liveness.hpp"

#include <gtest/gtest.h>

namespace host {
namespace {

using namespace std::chrono_literals;

constexpr GroupId kOne{1}, kTwo{2};
using Servers = std::vector<NodeId>;

TEST(Liveness, IsToldOnceToEachServerThatHasAGroupThatRests) {
  const Instant now{1h};
  Liveness leader({});
  EXPECT_EQ(leader.listeners(now), Servers());
  EXPECT_EQ(leader.wake_at(), base::kNever);
  leader.rests_here(now, kOne, {NodeId(2), NodeId(3)});
  leader.rests_here(now, kTwo, {NodeId(3), NodeId(7)});
  EXPECT_EQ(leader.listeners(now), (Servers{NodeId(2), NodeId(3), NodeId(7)}));
  EXPECT_EQ(leader.listeners(now), Servers());
  EXPECT_EQ(leader.wake_at(), now + 100ms);
  leader.is_awake(kOne);
  EXPECT_EQ(leader.listeners(now + 100ms), (Servers{NodeId(3), NodeId(7)}));
  leader.is_awake(kTwo);
  EXPECT_EQ(leader.wake_at(), base::kNever);
}

TEST(Liveness, IsMissedByAllGroupsOfAServer) {
  const Instant now{1h};
  Liveness follower({});
  follower.rests_on(now, kOne, NodeId(1));
  follower.rests_on(now, kTwo, NodeId(1));
  follower.heard(now + 500ms, NodeId(1));
  EXPECT_TRUE(follower.fallen_silent(now + 1s).empty());
  EXPECT_EQ(follower.wake_at(), now + 1100ms);
  const std::vector<std::pair<NodeId, GroupId>> both{{NodeId(1), kOne}, {NodeId(1), kTwo}};
  EXPECT_EQ(follower.fallen_silent(now + 1100ms), both);
  EXPECT_EQ(follower.wake_at(), base::kNever);
}

}  // namespace
}  // namespace host
