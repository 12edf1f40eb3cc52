// Bulk data that arrives slowly postpones the timeouts of both servers.
#include "core/host/replicas/backlogs.hpp"

#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

// Returns how often a backlog is reported until `end`, starting at `now`.
int reports_until(Backlogs& backlogs, Instant& now, Instant end) {
  int reports = 0;
  for (; now < end; now = now + 1ms) reports += static_cast<int>(backlogs.take_due(now).size());
  return reports;
}

TEST(Backlog, IsNoFrameWhoseRestFollowsAtOnce) {
  Backlogs backlogs({});
  for (Instant now; now < Instant() + 2s;) {
    backlogs.on_bytes(now, NodeId(2), true);
    EXPECT_EQ(reports_until(backlogs, now, now + 2ms), 0);
    backlogs.on_bytes(now, NodeId(2), false);
    EXPECT_EQ(reports_until(backlogs, now, now + 3ms), 0);
  }
}

TEST(Backlog, EndsWhenNoMoreBytesArrive) {
  Backlogs backlogs({});
  Instant now;
  backlogs.on_bytes(now, NodeId(2), true);
  EXPECT_EQ(reports_until(backlogs, now, now + 10s), 11);
  EXPECT_EQ(backlogs.wake_at(), base::kNever);
}

TEST(Backlog, CanConsistOfManySmallFrames) {
  Backlogs backlogs({});
  Instant now;
  int reports = 0;
  for (int frame = 0; frame < 100; ++frame) {
    backlogs.on_bytes(now, NodeId(2), true);
    reports += reports_until(backlogs, now, now + 10ms);
    backlogs.on_bytes(now, NodeId(2), false);
  }
  EXPECT_EQ(reports, 19);
}

struct SlowLinks : RemoteGroup {
  SlowLinks() { add_group(); }

  // No message of server 1 arrives, but a large frame of it does so byte by byte.
  void run_with_backlog(base::Duration length) {
    for (std::uint64_t to = 2; to <= 5; ++to) cluster.cut.insert({1, to});
    for (const auto end = cluster.now + length; cluster.now < end; cluster.run(100ms)) {
      for (std::uint64_t to = 2; to <= 5; ++to) cluster.at(to).host->peer_bytes(NodeId(1), true);
    }
  }
  bool leads_both_groups() {
    const auto& host = *cluster.at(1).host;
    return host.node().raft().is_leader() && host.replica(GroupId(1))->status().is_leader;
  }
};

TEST_F(SlowLinks, CostNoGroupItsLeader) {
  take("n");
  run_with_backlog(10s);
  EXPECT_TRUE(leads_both_groups());
  EXPECT_EQ(cluster.at(2).host->node().raft().leader(), NodeId(1));
  EXPECT_EQ(cluster.at(2).host->replica(GroupId(1))->status().leader, NodeId(1));
}

// On a real link the notices stall, because TCP's acknowledgments for them wait behind the bulk data.
TEST_F(SlowLinks, CostNoLeadershipIfTheirNoticesStall) {
  take("n");
  run_with_backlog(200ms);
  for (std::uint64_t from = 2; from <= 5; ++from) cluster.cut.insert({from, 1});
  run_with_backlog(1500ms);
  EXPECT_TRUE(leads_both_groups());
  run_with_backlog(1500ms);
  EXPECT_FALSE(cluster.at(1).host->node().raft().is_leader());
}

TEST_F(SlowLinks, DoNotHideThatTheLeaderHasDied) {
  run_with_backlog(1s);
  cluster.run(4s);
  EXPECT_FALSE(cluster.at(1).host->node().raft().is_leader());
  EXPECT_NE(cluster.at(2).host->node().raft().leader().value_or(NodeId(1)), NodeId(1));
}

TEST_F(SlowLinks, DoNotEndAForwardedRequest) {
  const auto call = begin(2, lock::Command(lock::OpenSession{.ttl = 60s, .who = "test"}));
  run_with_backlog(3s);
  EXPECT_THAT(replies_of(2, call), testing::IsEmpty());
}

}  // namespace
}  // namespace host
