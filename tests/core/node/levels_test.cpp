// A cluster's level rises once all members support the next one. An older member receives nothing of it.
#include <gtest/gtest.h>

#include "core/wire/peer/codec.hpp"
#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

const base::Level kNext = base::kLevelNewest;

node::Announcement knows(base::Level newest, bool holds = false) {
  return {.newest = newest, .holds_level = holds, .version = "test"};
}

struct LevelTest : testing::Test {
  Servers servers{3};

  LevelTest() { servers.elect(1); }
  base::Level of_log(std::uint64_t id) { return servers.at(id).node.raft().configuration().level; }
  base::Level of_machine(std::uint64_t id) { return servers.at(id).node.machine().level(); }
  void tell(std::uint64_t id, std::optional<node::Announcement> announcement) {
    servers.announce(id, std::move(announcement));
    servers.run(200ms);
  }
  template <class T>
  std::vector<T> notes(std::uint64_t id) {
    std::vector<T> found;
    for (const auto& note : servers.at(id).notes) {
      if (const auto* one = base::get_if<T>(&note)) found.push_back(*one);
    }
    return found;
  }
};

// No member has announced anything, one is down, and all hold the level.
TEST(Levels, ALeaderRaisesAnOldLogToTheBaselineBeforeAnyCommand) {
  Servers servers(3, {}, [](node::Config& config) { config.holds_level = true; });
  servers.isolate(3);
  servers.elect(1);
  servers.open(1);
  const auto& log = servers.at(2).node.raft().log();
  ASSERT_EQ(log.snapshot().configuration.level, base::kLevelFirst);
  const auto* first = base::get_if<raft::Configuration>(&log.at(raft::Index(1)).payload);
  ASSERT_NE(first, nullptr);
  EXPECT_EQ(first->level, base::kLevelBaseline);
  EXPECT_EQ(servers.at(1).node.machine().level(), base::kLevelBaseline);
  EXPECT_EQ(servers.at(1).node.machine().sessions().size(), 1u);
}

TEST_F(LevelTest, RisesOnEveryServerOnceAllKnowTheNext) {
  tell(2, knows(kNext));
  EXPECT_EQ(of_log(1), base::kLevelBaseline);
  tell(3, knows(kNext));
  for (const std::uint64_t id : {1u, 2u, 3u}) {
    EXPECT_EQ(of_log(id), kNext);
    EXPECT_EQ(of_machine(id), kNext);
  }
  EXPECT_EQ(servers.at(1).node.machine().digest(), servers.at(3).node.machine().digest());
}

TEST_F(LevelTest, StaysWhereAMembersConnectionHasEnded) {
  tell(2, knows(kNext));
  tell(2, std::nullopt);
  tell(3, knows(kNext));
  EXPECT_EQ(of_log(1), base::kLevelBaseline);
}

TEST_F(LevelTest, StaysWhileAMemberHoldsItAndRisesWhenAnOperatorSaysSo) {
  tell(2, knows(kNext, true));
  tell(3, knows(kNext));
  EXPECT_EQ(of_log(1), base::kLevelBaseline);
  const auto members = servers.ask(1, lock::Admin(lock::GetMembers{}));
  EXPECT_EQ(base::get<lock::Members>(members).level_held_by, std::vector{base::NodeId(2)});
  EXPECT_EQ(servers.ask(1, lock::Admin(lock::RaiseLevel{})), lock::Reply(lock::LevelRaised{kNext}));
  servers.run(100ms);
  EXPECT_EQ(of_machine(3), kNext);
  EXPECT_EQ(servers.ask(1, lock::Admin(lock::RaiseLevel{})), lock::Reply(lock::LevelRaised{kNext}));
}

TEST_F(LevelTest, IsNotRaisedByAnOperatorPastAnOlderMember) {
  tell(2, knows(base::kLevelBaseline));
  const auto reply = servers.ask(1, lock::Admin(lock::RaiseLevel{}));
  EXPECT_EQ(reply, lock::Reply(lock::from_released_text(
                       "the cluster stays at level 6: server 2 (lockd test) knows no higher "
                       "one; server 3 is not reached")));
}

TEST_F(LevelTest, ASingleServerRaisesItByItself) {
  Servers alone(1);
  alone.elect(1);
  alone.run(100ms);
  EXPECT_EQ(alone.at(1).node.machine().level(), kNext);
}

// It was replaced by an older program again before the entry came to it.
TEST_F(LevelTest, AMemberThatIsTooOldGetsNothingUntilItIsUpgraded) {
  tell(2, knows(kNext));
  servers.isolate(3);
  tell(3, knows(kNext));
  ASSERT_EQ(of_machine(2), kNext);
  servers.heal();
  tell(3, std::nullopt);
  tell(3, knows(base::kLevelBaseline));
  const auto old_log = servers.at(3).node.raft().log().last_index();
  servers.open(1);
  servers.run(2s);
  EXPECT_EQ(of_log(3), base::kLevelBaseline);
  EXPECT_EQ(servers.at(3).node.raft().log().last_index(), old_log);
  const auto reports = notes<node::PeerTooOld>(1);
  ASSERT_EQ(reports.size(), 1u);
  EXPECT_EQ(reports[0].peer, base::NodeId(3));
  EXPECT_EQ(reports[0].needed, kNext);

  tell(3, std::nullopt);
  tell(3, knows(kNext));
  EXPECT_EQ(servers.at(3).node.machine().digest(), servers.at(1).node.machine().digest());
}

// A snapshot has a level too, so the rule also holds after compaction.
TEST(Levels, NoSnapshotGoesToAMemberThatIsTooOld) {
  Servers servers(3, {.entries = 5, .keep_entries = 0});
  servers.elect(1);
  servers.announce(2, knows(kNext));
  servers.announce(3, knows(kNext));
  servers.isolate(3);
  servers.run(200ms);
  ASSERT_EQ(servers.at(2).node.machine().level(), kNext);
  servers.announce(3, knows(base::kLevelBaseline));
  for (int i = 0; i < 30; ++i) servers.open(1);
  servers.heal();
  servers.run(2s);
  EXPECT_EQ(servers.at(3).node.machine().level(), base::kLevelBaseline);
  servers.announce(3, knows(kNext));
  servers.run(2s);
  EXPECT_EQ(servers.at(3).node.machine().digest(), servers.at(1).node.machine().digest());
}

// The power failed before the entry reached a follower, and the followers restarted with the older program.
TEST_F(LevelTest, ALeaderWhoseRaiseNoFollowerCanReadIsReplaced) {
  servers.isolate(1);
  servers.announce(2, knows(kNext));
  servers.announce(3, knows(kNext));
  servers.settle();
  ASSERT_EQ(of_log(1), kNext);
  ASSERT_EQ(of_log(2), base::kLevelBaseline);
  servers.heal();
  for (const std::uint64_t id : {2u, 3u}) {
    servers.announce(id, std::nullopt);
    servers.announce(id, knows(base::kLevelBaseline));
  }
  servers.run(20s);
  EXPECT_EQ(of_log(1), base::kLevelBaseline);
  EXPECT_EQ(servers.at(1).node.raft().commit(), servers.at(2).node.raft().commit());
}

TEST_F(LevelTest, AServerThatIsTooOldDoesNotJoin) {
  tell(2, knows(kNext));
  tell(3, knows(kNext));
  lock::AddMember old{.address = "host4:1", .incarnation = 11, .newest = base::kLevelBaseline};
  const auto refused = servers.ask(1, lock::Admin(old));
  ASSERT_TRUE(is<lock::Refused>(refused));
  EXPECT_NE(base::get<lock::Refused>(refused).text().find("the cluster is at feature level 7"),
            std::string::npos);
  old.newest = kNext;
  EXPECT_TRUE(is<lock::MemberAdded>(servers.ask(1, lock::Admin(old))));
}

TEST_F(LevelTest, DoesNotRiseWhileMembersChange) {
  servers.isolate(2);
  servers.isolate(3);
  const auto ticket = servers.submit(
      1, lock::Admin(lock::AddMember{.address = "host4:1", .incarnation = 11, .newest = kNext}));
  servers.settle();
  servers.announce(2, knows(kNext));
  servers.announce(3, knows(kNext));
  servers.settle();
  EXPECT_EQ(of_log(1), base::kLevelBaseline);
  servers.heal();
  servers.run(500ms);
  EXPECT_EQ(servers.replies(1, ticket).size(), 1u);
  // No server knows the new member's program.
  EXPECT_EQ(of_log(1), base::kLevelBaseline);
  tell(4, knows(kNext));
  EXPECT_EQ(of_machine(4), kNext);
}

// No leader sends such an entry, but it must not crash a server, now or after a restart.
TEST_F(LevelTest, ACommittedEntryThatIsNotUnderstoodHaltsAServerAndDoesNotEndIt) {
  const auto& raft = servers.at(1).node.raft();
  const raft::Position last = raft.log().last();
  const raft::Entry strange{
      {last.index.next(), last.term}, raft.log().last_stamp(), raft::Command{base::Bytes("\x01\x7F")}};
  auto& follower = servers.at(2);
  follower.inputs.push_back(
      node::Received{base::NodeId(1), raft::Append{last.term, last, strange.at.index, {strange}}});
  servers.step(2);
  follower.inputs.push_back(node::TimerFired{});
  servers.step(2);
  ASSERT_EQ(notes<node::Halted>(2).size(), 1u);
  EXPECT_EQ(notes<node::Halted>(2)[0].at, strange.at.index);
  const auto answer = servers.ask(2, lock::Query(lock::GetStatus{"a"}));
  EXPECT_TRUE(is<lock::NotLeader>(answer));
  // It does not stand for election, because it could not apply the log.
  follower.now = follower.now + 10s;
  follower.inputs.push_back(node::TimerFired{});
  servers.step(2);
  EXPECT_FALSE(base::holds_alternative<raft::PreCandidate>(follower.node.raft().role()));
}

}  // namespace
}  // namespace node_test
