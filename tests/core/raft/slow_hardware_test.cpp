// Elections and snapshots on disks and links that are slower than the election timeout, and the log clock
// across a change of leader.
#include <algorithm>
#include <gtest/gtest.h>
#include <optional>

#include "tests/core/raft/cluster.hpp"

namespace raft_test {
namespace {

using namespace raft;

// Runs a cluster whose syncs and messages each take a fixed time. Messages keep their order.
class SlowCluster {
 public:
  SlowCluster(Cluster& cluster, Duration sync, Duration latency)
      : cluster_(cluster), sync_(sync), latency_(latency) {}

  // Returns whether a leader commits an entry of its term within the limit.
  bool commits_within(Duration limit) {
    for (const auto end = now_ + limit; now_ < end; advance()) {
      const auto leader = cluster_.leader();
      if (leader && cluster_.at(*leader).raft->commit_is_current()) return true;
    }
    return false;
  }
  // From now on, the other servers sync at once.
  void keep_slow(NodeId server) { only_slow_ = server; }
  void run(Duration time) {
    for (const auto end = now_ + time; now_ < end;) advance();
  }

 private:
  static constexpr Duration kSlice = 10ms;
  struct Sync {
    Duration done_at;
    std::size_t writes;
  };

  void advance() {
    now_ += kSlice;
    cluster_.pass(kSlice);
    for (const auto& [id, server] : cluster_.servers()) {
      if (server.now >= server.raft->deadline()) cluster_.tick(id.value);
      if (const auto sync = syncs_.find(id); sync != syncs_.end() && sync->second.done_at <= now_) {
        cluster_.complete(id, sync->second.writes);
        syncs_.erase(sync);
      }
      const auto sync = only_slow_.value_or(id) == id ? sync_ : Duration(0);
      if (!server.pending.empty()) syncs_.try_emplace(id, Sync{now_ + sync, server.pending.size()});
    }
    arrivals_.resize(cluster_.bag().size(), now_ + latency_);
    for (; !arrivals_.empty() && arrivals_.front() <= now_; arrivals_.pop_front()) cluster_.deliver(0);
  }

  Cluster& cluster_;
  Duration sync_, latency_, now_{0};
  std::optional<NodeId> only_slow_;
  std::map<NodeId, Sync> syncs_;
  std::deque<Duration> arrivals_;  // of the messages in the bag
};

TEST(SlowHardware, StillElectsALeader) {
  const std::pair<Duration, Duration> delays[] = {
      {400ms, 0ms}, {2s, 0ms}, {0ms, 150ms}, {0ms, 500ms}, {300ms, 200ms}};
  for (const auto& [sync, latency] : delays) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      Cluster cluster(seed % 2 == 0 ? 3 : 5, seed);
      EXPECT_TRUE(SlowCluster(cluster, sync, latency).commits_within(40s))
          << sync.count() << " " << latency.count() << " " << seed;
    }
  }
}

// The third server is cut off, so the majority needs the slow one.
TEST(SlowHardware, TransfersLeadershipInOneTerm) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Cluster cluster(3, seed);
    SlowCluster slow(cluster, 2s, 0ms);
    ASSERT_TRUE(slow.commits_within(40s));
    slow.run(10s);
    const auto from = cluster.leader().value().value;
    const auto to = from % 3 + 1;
    const auto term = cluster.raft(from).term();
    slow.keep_slow(NodeId(to));
    cluster.isolate(to % 3 + 1);
    ASSERT_TRUE(cluster.transfer(from, to).ok());
    slow.run(10s);
    EXPECT_EQ(cluster.leader(), NodeId(to)) << seed;
    EXPECT_EQ(cluster.raft(to).term(), term.next()) << seed;
  }
}

TEST(SlowHardware, LeavesNoLongTimeoutsAfterACommit) {
  Cluster cluster(3);
  ASSERT_TRUE(SlowCluster(cluster, 400ms, 0ms).commits_within(40s));
  cluster.run(200ms);
  for (const auto& [id, server] : cluster.servers())
    EXPECT_LE(server.raft->deadline() - server.now, server.config.tuning.election_max) << id.value;
}

// Server 3 needs a snapshot of three pieces, which are left in the bag.
Cluster with_pieces_in_transit() {
  Cluster cluster({{1, 1, 1, 1, 1}, {1, 1, 1, 1, 1}, {1}}, 1);
  cluster.isolate(3);
  cluster.elect(1);
  cluster.heal();
  cluster.snapshot(1);
  cluster.tick(1);
  for (int step = 0; step < 100 && cluster.sent_to<InstallSnapshot>(3).empty(); ++step) {
    for (const auto& [id, server] : cluster.servers()) {
      if (!server.pending.empty()) cluster.complete(id, server.pending.size());
    }
    if (!cluster.bag().empty()) cluster.deliver(0);
  }
  return cluster;
}

TEST(SlowHardware, GetsNoPieceAgainThatIsInTransit) {
  auto cluster = with_pieces_in_transit();
  ASSERT_EQ(cluster.sent_to<InstallSnapshot>(3).size(), 3u);
  const auto is_for_others = [](const Envelope& envelope) { return envelope.to != NodeId(3); };
  for (int heartbeat = 0; heartbeat < 100; ++heartbeat) {
    cluster.tick(1);
    auto& bag = cluster.bag();
    while (std::ranges::any_of(bag, is_for_others))
      cluster.deliver(static_cast<std::size_t>(std::ranges::find_if(bag, is_for_others) - bag.begin()));
  }
  ASSERT_TRUE(cluster.raft(1).is_leader());
  EXPECT_EQ(cluster.sent_to<InstallSnapshot>(3).size(), 3u);
}

TEST(SlowHardware, GetsNoProbeAgainForTheRepliesToEarlierHeartbeats) {
  Cluster cluster({{1, 1, 1}, {1, 1, 1}, {1}}, 1);
  cluster.isolate(3);
  cluster.elect(1);
  cluster.heal();
  for (int heartbeat = 0; heartbeat < 4; ++heartbeat) cluster.tick(1);
  for (const auto& heartbeat : cluster.sent_to<Heartbeat>(3))
    cluster.inject(3, 1, HeartbeatReply{heartbeat.term, heartbeat.round, Index(0), Index(0)});
  EXPECT_EQ(cluster.sent_to<Append>(3).size(), 1u);
}

TEST(SlowHardware, KeepsTheReceivedPiecesWhileTheNextOneIsLate) {
  auto cluster = with_pieces_in_transit();
  while (!cluster.raft(3).receives_snapshot()) cluster.deliver(0);
  const auto& receiver = cluster.at(NodeId(3));
  EXPECT_GT(receiver.raft->deadline() - receiver.now, 2s);
}

TEST(Handover, ByATransferLosesNoTime) {
  auto cluster = three_with_leader_1();
  cluster.run(10s + 20ms);
  ASSERT_TRUE(cluster.transfer(1, 2).ok());
  const auto before = cluster.raft(1).log_time();
  cluster.communicate();
  ASSERT_EQ(cluster.leader(), NodeId(2));
  EXPECT_EQ(cluster.raft(2).log_time(), before);
}

TEST(Handover, ByAnElectionContinuesFromTheLastHeartbeat) {
  auto cluster = three_with_leader_1();
  cluster.run(10s);
  const auto before = cluster.raft(1).log_time();
  cluster.isolate(1);
  cluster.elect(2);
  ASSERT_EQ(cluster.leader(), NodeId(2));
  EXPECT_LE(cluster.raft(2).log_time(), before);
  EXPECT_GE(cluster.raft(2).log_time() + 50ms, before);
}

TEST(Handover, UsesNoReadingOfALeaderWhoseTermTheLogHasLeft) {
  LogClockFloor floor;
  floor.learn(Term(1), LogTime{9000}, Term(1));
  floor.learn(Term(1), LogTime{8000}, Term(1));
  floor.learn(Term(2), LogTime{9500}, Term(1));
  EXPECT_EQ(floor.behind(Term(1), LogTime{100}), LogTime{9000});
  EXPECT_EQ(floor.behind(Term(2), LogTime{200}), LogTime{200});
  floor.learn(Term(2), LogTime{300}, Term(2));
  EXPECT_EQ(floor.behind(Term(2), LogTime{200}), LogTime{300});
}

TEST(Handover, OfAQuiescentGroupContinuesByTheFollowersClock) {
  LogClockFloor floor;
  const Position last{Index(5), Term(2)};
  const auto later = Instant() + 1000s;
  floor.set_quiescent(Instant(), last, LogTime{7000});
  EXPECT_EQ(floor.after_quiescence(later, last, 500), LogTime{1'005'999});
  EXPECT_EQ(floor.after_quiescence(later, {Index(6), Term(2)}, 500), LogTime{}) << "a lease may run";
  floor.set_quiescent(later, last, std::nullopt);
  EXPECT_EQ(floor.after_quiescence(later, last, 500), LogTime{});
}

TEST(SlowHardware, LengthensTheTimeoutOfForwardedReadsUntilOneIsFast) {
  Timeouts timeouts({});
  timeouts.on_late_read();
  timeouts.on_read(700ms);
  EXPECT_EQ(timeouts.read_timeout(), 1200ms);
  timeouts.on_read(1ms);
  EXPECT_EQ(timeouts.read_timeout(), 600ms);
}

}  // namespace
}  // namespace raft_test
