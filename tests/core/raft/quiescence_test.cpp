// An idle group becomes quiescent, and new work wakes it.
#include <gtest/gtest.h>

#include "tests/core/raft/cluster.hpp"

namespace raft_test {
namespace {

using namespace raft;

void allow_quiescence(Cluster& cluster) {
  for (const auto& [id, server] : cluster.servers()) {
    if (server.raft) cluster.step(id, [](Raft& raft, Instant) { raft.let_rest(true); });
  }
}

Cluster three_quiescent() {
  auto cluster = three_with_leader_1();
  allow_quiescence(cluster);
  cluster.run(3s);
  return cluster;
}

std::uint64_t heartbeats(Cluster& cluster) {
  return base::get<Leader>(cluster.raft(1).role()).round.value;
}

TEST(Quiescence, IsSilentAndStartsNoElection) {
  auto cluster = three_quiescent();
  for (std::uint64_t id = 1; id <= 3; ++id) {
    EXPECT_TRUE(cluster.raft(id).rests()) << id;
    EXPECT_EQ(cluster.raft(id).deadline(), base::kNever) << id;
  }
  const auto before = heartbeats(cluster);
  cluster.run(60s);
  EXPECT_EQ(heartbeats(cluster), before);
  EXPECT_EQ(cluster.leader(), NodeId(1));
  EXPECT_EQ(cluster.raft(2).term(), cluster.raft(1).term());
}

TEST(Quiescence, BeginsOnceAllMembersHaveTheWholeLog) {
  auto cluster = three_with_leader_1();
  allow_quiescence(cluster);
  cluster.isolate(3);
  cluster.propose(1);
  cluster.run(3s);
  EXPECT_FALSE(cluster.raft(1).rests());
  cluster.heal();
  cluster.run(3s);
  EXPECT_TRUE(cluster.raft(1).rests());
  EXPECT_EQ(cluster.raft(3).commit(), cluster.raft(1).commit());
}

TEST(Quiescence, EndsWithTheNextProposal) {
  auto cluster = three_quiescent();
  cluster.propose(1);
  EXPECT_FALSE(cluster.raft(1).rests());
  cluster.run(500ms);
  for (std::uint64_t id = 1; id <= 3; ++id) {
    EXPECT_FALSE(cluster.raft(id).rests()) << id;
    EXPECT_EQ(cluster.raft(id).commit(), cluster.raft(1).log().last_index()) << id;
  }
}

TEST(Quiescence, EndsWithAReadThroughAFollower) {
  auto cluster = three_quiescent();
  cluster.read(2);
  cluster.communicate();
  // The round of a leader that has woken is due at once.
  cluster.run(1ms);
  EXPECT_EQ(cluster.at(NodeId(2)).ready.size(), 1u);
  cluster.run(500ms);
  EXPECT_EQ(cluster.leader(), NodeId(1));
}

TEST(Quiescence, EndsWhenTheLeadersServerIsLost) {
  auto cluster = three_quiescent();
  cluster.crash(NodeId(1));
  cluster.run(5s);
  EXPECT_EQ(cluster.leader(), std::nullopt);
  for (const std::uint64_t id : {2, 3})
    cluster.step(NodeId(id), [](Raft& raft, Instant now) { raft.lose_touch(now, NodeId(1)); });
  cluster.run(2s);
  EXPECT_TRUE(cluster.leader().has_value());
}

// A majority may have woken, and elected another, while the former leader was cut off.
TEST(Quiescence, OfADeposedLeaderEndsWithTheNewLeadersFirstMessage) {
  auto cluster = three_quiescent();
  cluster.isolate(1);
  for (const std::uint64_t id : {2, 3})
    cluster.step(NodeId(id), [](Raft& raft, Instant now) { raft.lose_touch(now, NodeId(1)); });
  cluster.run(2s);
  cluster.heal();
  cluster.run(2s);
  EXPECT_FALSE(cluster.raft(1).is_leader());
  EXPECT_EQ(cluster.raft(1).leader(), cluster.leader());
}

// A server may have died meanwhile.
TEST(Quiescence, IsFollowedByNoTransferToAPeerThatHasNotRepliedSince) {
  auto cluster = three_quiescent();
  cluster.isolate(3);
  cluster.step(NodeId(1), [](Raft& raft, Instant now) {
    EXPECT_TRUE(raft.awaits_first_answers(now));
    raft.let_rest(false);
  });
  cluster.run(100ms);
  cluster.step(NodeId(1), [](Raft& raft, Instant now) {
    EXPECT_FALSE(raft.transfer(now, NodeId(3)).ok());
    EXPECT_TRUE(raft.transfer(now, NodeId(2)).ok());
  });
}

// Later queries report how long ago something happened.
TEST(Quiescence, KeepsTheLogClockRunning) {
  auto cluster = three_quiescent();
  cluster.step(NodeId(1), [](Raft& raft, Instant now) { raft.observe(now); });
  const auto before = cluster.raft(1).log_time();
  cluster.pass(1h);
  cluster.propose(1);
  EXPECT_EQ(cluster.raft(1).log_time() - before, 1h);
}

}  // namespace
}  // namespace raft_test
