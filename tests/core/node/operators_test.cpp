// What operators ask: members, leadership, figures; and the reads that each server answers.
#include <gtest/gtest.h>
#include <set>

#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

struct OperatorTest : testing::Test {
  Servers servers{3};

  OperatorTest() { servers.elect(1); }
  const raft::Configuration& members(std::uint64_t id) { return servers.at(id).node.raft().configuration(); }
};

lock::Admin add(std::string address, std::uint64_t incarnation, bool promote = true) {
  return lock::AddMember{.address = std::move(address),
                         .incarnation = incarnation,
                         .promote = promote,
                         .newest = base::kLevelBaseline};
}

TEST_F(OperatorTest, AServerThatJoinsGetsANewIdAndAVoteOnceItHasCaughtUp) {
  const auto reply = servers.ask(1, add("host4:1", 11));
  EXPECT_EQ(reply, lock::Reply(lock::MemberAdded{base::NodeId(4), base::ClusterId(77)}));
  servers.run(1s);
  EXPECT_EQ(members(1).voters(), 4u);
  EXPECT_FALSE(members(1).is_joint());
  EXPECT_EQ(servers.at(4).node.machine().digest(), servers.at(1).node.machine().digest());
}

TEST_F(OperatorTest, TheTenthServerJoinsAsALearnerAndIsNotPromoted) {
  const node::Announcement newest{.newest = base::kLevelNewest, .version = "test"};
  for (std::uint64_t id = 1; id <= 3; ++id) servers.announce(id, newest);
  servers.run(1s);
  for (std::uint64_t id = 4; id <= 10; ++id) {
    lock::AddMember join{.address = "host" + std::to_string(id) + ":1",
                         .incarnation = id,
                         .promote = true,
                         .newest = base::kLevelBaseline};
    join.newest = base::kLevelNewest;
    ASSERT_TRUE(is<lock::MemberAdded>(servers.ask(1, lock::Admin(join))));
    servers.announce(id, newest);
    servers.run(1s);
  }
  EXPECT_EQ(members(1).members.size(), 10u);
  EXPECT_EQ(members(1).voters(), 9u);
  lock::ChangeMembers promotion;
  promotion.promote = {base::NodeId(10)};
  EXPECT_EQ(servers.ask(1, lock::Admin(promotion)),
            lock::Reply(lock::from_released_text("at most 9 servers vote; more may be learners")));
}

TEST_F(OperatorTest, ARetryOfAJoinGetsTheSameIdAndAnotherServerNone) {
  const auto first = servers.ask(1, add("host4:1", 11));
  EXPECT_EQ(servers.ask(1, add("host4:1", 11)), first);
  EXPECT_TRUE(is<lock::Refused>(servers.ask(1, add("copy:1", 11))));
  const auto other = servers.ask(1, add("host4:1", 12));
  ASSERT_TRUE(is<lock::Refused>(other));
  EXPECT_NE(base::get<lock::Refused>(other).text().find("server 4 already has the address"),
            std::string::npos);
}

TEST_F(OperatorTest, ALearnerThatIsToStayOneStaysOne) {
  servers.ask(1, add("host4:1", 11, false));
  servers.run(1s);
  EXPECT_EQ(members(1).voters(), 3u);
  EXPECT_TRUE(
      is<lock::MembersChanged>(servers.ask(1, lock::Admin(lock::ChangeMembers{{base::NodeId(4)}, {}, {}}))));
  EXPECT_EQ(members(1).voters(), 4u);
}

TEST_F(OperatorTest, AReplacementIsOneChange) {
  servers.ask(1, add("host4:1", 11, false));
  servers.run(1s);
  const auto done =
      servers.ask(1, lock::Admin(lock::ChangeMembers{{base::NodeId(4)}, {base::NodeId(2)}, {}}));
  ASSERT_TRUE(is<lock::MembersChanged>(done));
  EXPECT_EQ(members(1).find(base::NodeId(2)), nullptr);
  EXPECT_EQ(members(1).voters(), 3u);
  // What is so already is no error.
  EXPECT_EQ(servers.ask(1, lock::Admin(lock::ChangeMembers{{base::NodeId(4)}, {base::NodeId(2)}, {}})), done);
}

TEST_F(OperatorTest, WhoIsRemovedNeedsNoPriorityAnyMore) {
  const lock::ChangeMembers both{{}, {base::NodeId(2)}, {{base::NodeId(2), 5}}};
  EXPECT_TRUE(is<lock::MembersChanged>(servers.ask(1, lock::Admin(both))));
}

TEST_F(OperatorTest, ALeaderMayBeToldToRemoveItself) {
  const auto ticket = servers.submit(1, lock::Admin(lock::ChangeMembers{{}, {base::NodeId(1)}, {}}));
  servers.run(1s);
  ASSERT_EQ(servers.replies(1, ticket).size(), 1u);
  EXPECT_TRUE(is<lock::MembersChanged>(servers.replies(1, ticket)[0]));
  EXPECT_FALSE(servers.at(1).node.raft().is_leader());
  EXPECT_TRUE(servers.at(2).node.raft().is_leader() || servers.at(3).node.raft().is_leader());
  const auto& notes = servers.at(1).notes;
  EXPECT_TRUE(std::any_of(notes.begin(), notes.end(), [](const node::Note& note) {
    return base::holds_alternative<node::Removed>(note);
  }));
}

TEST_F(OperatorTest, TwoChangesThatAreAskedForAtOnceAreMadeOneAfterTheOther) {
  const auto first = servers.submit(1, add("host4:1", 11, false));
  const auto second = servers.submit(1, add("host5:1", 12, false));
  servers.run(1s);
  EXPECT_EQ(servers.replies(1, first).at(0),
            lock::Reply(lock::MemberAdded{base::NodeId(4), base::ClusterId(77)}));
  EXPECT_EQ(servers.replies(1, second).at(0),
            lock::Reply(lock::MemberAdded{base::NodeId(5), base::ClusterId(77)}));
}

TEST_F(OperatorTest, AChangeThatWouldStopTheClusterIsRefused) {
  servers.isolate(3);
  servers.run(450ms);
  const auto reply = servers.ask(1, lock::Admin(lock::ChangeMembers{{}, {base::NodeId(2)}, {}}));
  ASSERT_TRUE(is<lock::Refused>(reply));
  EXPECT_NE(base::get<lock::Refused>(reply).text().find("too few"), std::string::npos);
  EXPECT_EQ(members(1).voters(), 3u);
}

// As its leader would.
void call_for_election(Servers& servers, std::uint64_t id) {
  const auto& raft = servers.at(id).node.raft();
  servers.at(id).inputs.push_back(node::Received{*raft.leader(), raft::TimeoutNow{raft.term()}});
  servers.settle();
  ASSERT_TRUE(raft.is_leader());
}

// Two of five that are dead have answered nothing to the new leader, and the two that live not yet.
TEST(OperatorsOfANewLeader, WaitForItsFirstRoundAndAreJudgedByWhatIsAlive) {
  Servers servers{5};
  servers.elect(1);
  servers.isolate(4);
  servers.isolate(5);
  servers.run(1s);
  const auto change = [](std::uint64_t remove) {
    return lock::Admin(lock::ChangeMembers{{}, {base::NodeId(remove)}, {}});
  };
  call_for_election(servers, 2);
  const auto removal = servers.submit(2, change(3));
  servers.run(400ms);
  ASSERT_EQ(servers.replies(2, removal).size(), 1u);
  EXPECT_EQ(servers.replies(2, removal)[0],
            lock::Reply(lock::from_released_text(
                "too few of the servers that would vote answer: the cluster would stand still")));
  // One of the dead may go.
  EXPECT_TRUE(is<lock::MembersChanged>(servers.ask(2, change(5))));
}

// Server 3 has committed with it, and the former leader is yet to be heard.
TEST(OperatorsOfANewLeader, AreNotRefusedForWhoHasYetToAnswer) {
  Servers servers{3};
  servers.elect(1);
  servers.run(1s);
  servers.isolate(1);
  call_for_election(servers, 2);
  const auto removal = servers.submit(2, lock::Admin(lock::ChangeMembers{{}, {base::NodeId(3)}, {}}));
  servers.settle();
  EXPECT_TRUE(servers.at(2).node.raft().commit_is_current());
  EXPECT_TRUE(servers.replies(2, removal).empty());
  servers.heal();
  servers.run(200ms);
  ASSERT_EQ(servers.replies(2, removal).size(), 1u);
  EXPECT_TRUE(is<lock::MembersChanged>(servers.replies(2, removal)[0]));
}

TEST(OperatorsOfANewLeader, AreToldWhoHasNotAnsweredIt) {
  Servers servers{3};
  servers.elect(1);
  servers.isolate(3);
  servers.run(4s);
  EXPECT_TRUE(is<lock::Transferred>(servers.ask(1, lock::Admin(lock::TransferLeadership{base::NodeId(2)}))));
  servers.run(100ms);
  const auto shown = base::get<lock::Members>(servers.ask(2, lock::Admin(lock::GetMembers{})));
  EXPECT_FALSE(shown.members.at(0).is_unheard);
  EXPECT_TRUE(shown.members.at(2).is_unheard);
}

struct PromotionTest : OperatorTest {
  PromotionTest() {
    servers.ask(1, add("host4:1", 11, false));
    servers.run(1s);
    servers.isolate(4);
    servers.run(500ms);
  }
  Ticket change(lock::Millis patience, std::vector<base::NodeId> remove = {}) {
    return servers.submit(
        1, lock::Admin(lock::ChangeMembers{{base::NodeId(4)}, std::move(remove), {}, patience}));
  }
};

TEST_F(PromotionTest, WaitsUntilTheLearnerAnswers) {
  const auto promotion = change(lock::Millis(5000));
  servers.run(2s);
  EXPECT_TRUE(servers.replies(1, promotion).empty());
  EXPECT_EQ(members(1).voters(), 3u);
  servers.heal();
  servers.run(500ms);
  ASSERT_EQ(servers.replies(1, promotion).size(), 1u);
  EXPECT_TRUE(is<lock::MembersChanged>(servers.replies(1, promotion)[0]));
  EXPECT_EQ(members(1).voters(), 4u);
}

TEST_F(PromotionTest, OfOneThatHangsIsRefusedInTimeAndSaysWhy) {
  const auto promotion = change(lock::Millis(2000)),
             replacement = change(lock::Millis(2000), {base::NodeId(3)});
  servers.run(3s);
  for (const auto ticket : {promotion, replacement}) {
    ASSERT_EQ(servers.replies(1, ticket).size(), 1u);
    EXPECT_EQ(servers.replies(1, ticket)[0],
              lock::Reply(lock::from_released_text("server 4 does not answer")));
  }
  EXPECT_EQ(members(1).voters(), 3u);
  EXPECT_NE(members(1).find(base::NodeId(3)), nullptr);
}

TEST_F(OperatorTest, LeadershipGoesToWhoAnswers) {
  servers.isolate(2);
  servers.run(500ms);
  EXPECT_EQ(servers.ask(1, lock::Admin(lock::TransferLeadership{base::NodeId(2)})),
            lock::Reply(lock::from_released_text("server 2 does not answer")));
  const auto transfer = servers.submit(1, lock::Admin(lock::TransferLeadership{}));
  servers.run(200ms);
  EXPECT_EQ(servers.replies(1, transfer).at(0), lock::Reply(lock::Transferred{base::NodeId(3)}));
}

// The others go on without it, so nobody else would notice.
TEST_F(OperatorTest, ALeaderWhoseDiskHangsSaysSoAndHandsOver) {
  const auto session = servers.open(1);
  servers.run(100ms);
  std::vector<node::Input> held;
  servers.before_step = [&](std::uint64_t id) {
    if (id != 1) return;
    auto& inputs = servers.at(1).inputs;
    for (auto& input : inputs) {
      if (base::holds_alternative<node::Durable>(input)) held.push_back(input);
    }
    std::erase_if(inputs, [](const auto& input) { return base::holds_alternative<node::Durable>(input); });
  };
  ASSERT_TRUE(is<lock::StatusSet>(servers.ask(1, set_status(session, 1, "a", "done"))));
  servers.run(4s);
  EXPECT_TRUE(servers.at(1).node.raft().is_leader());
  servers.run(2s);
  EXPECT_FALSE(servers.at(1).node.raft().is_leader());
  EXPECT_TRUE(servers.at(2).node.raft().is_leader() || servers.at(3).node.raft().is_leader());
  const auto told = [&]<class T>(const T&) {
    const auto& notes = servers.at(1).notes;
    return std::count_if(notes.begin(), notes.end(),
                         [](const node::Note& note) { return base::holds_alternative<T>(note); });
  };
  EXPECT_EQ(told(node::DiskStalled{}), 1);
  EXPECT_EQ(told(node::DiskResumed{}), 0);
  servers.before_step = {};
  for (auto& input : held) servers.at(1).inputs.push_back(input);
  servers.run(1s);
  EXPECT_EQ(told(node::DiskResumed{}), 1);
}

TEST_F(OperatorTest, NonsenseIsRefusedInOneLine) {
  EXPECT_TRUE(is<lock::Refused>(servers.ask(1, add("", 5))));
  EXPECT_TRUE(is<lock::Refused>(servers.ask(1, add("host4:1", 0))));
  EXPECT_TRUE(is<lock::Refused>(servers.ask(1, add(std::string(257, 'a'), 5))));
  const auto reply = servers.ask(1, lock::Admin(lock::ChangeMembers{{}, {base::NodeId(9)}, {}}));
  EXPECT_EQ(reply, lock::Reply(lock::from_released_text("server 9 has never been a member")));
}

TEST_F(OperatorTest, LeadershipIsHandedOverOnRequestAndNothingIsLostMeanwhile) {
  const auto session = servers.open(1);
  const auto transfer = servers.submit(1, lock::Admin(lock::TransferLeadership{base::NodeId(3)}));
  servers.step(1);
  ASSERT_EQ(servers.at(1).node.raft().transfer_target(), base::NodeId(3));
  const auto meanwhile = servers.submit(1, set_status(session, 1, "a", "done"));
  servers.run(1s);
  EXPECT_EQ(servers.replies(1, transfer).at(0), lock::Reply(lock::Transferred{base::NodeId(3)}));
  EXPECT_TRUE(servers.at(3).node.raft().is_leader());
  // It was never proposed: asked again elsewhere it happens once.
  ASSERT_EQ(servers.replies(1, meanwhile).size(), 1u);
  EXPECT_TRUE(is<lock::NotLeader>(servers.replies(1, meanwhile)[0]));
}

TEST_F(OperatorTest, ATransferThatFailsIsSaidAndTheLeaderGoesOn) {
  const auto session = servers.open(1);
  servers.isolate(3);
  const auto transfer = servers.submit(1, lock::Admin(lock::TransferLeadership{base::NodeId(3)}));
  servers.step(1);
  const auto meanwhile = servers.submit(1, set_status(session, 1, "a", "done"));
  servers.run(2s);
  EXPECT_TRUE(is<lock::Refused>(servers.replies(1, transfer).at(0)));
  EXPECT_TRUE(is<lock::StatusSet>(servers.replies(1, meanwhile).at(0)));
}

TEST_F(OperatorTest, MembersAreShownByTheLeader) {
  servers.run(200ms);
  const auto reply = servers.ask(1, lock::Admin(lock::GetMembers{}));
  ASSERT_TRUE(is<lock::Members>(reply));
  const auto& shown = base::get<lock::Members>(reply);
  ASSERT_EQ(shown.members.size(), 3u);
  EXPECT_EQ(shown.members[0].role, "leader");
  EXPECT_EQ(shown.members[1].role, "voter");
  EXPECT_EQ(shown.members[1].match, shown.commit);
  EXPECT_EQ(servers.ask(2, lock::Admin(lock::GetMembers{})), lock::Reply(lock::NotLeader{"host1:1"}));
}

TEST_F(OperatorTest, EveryFigureHasANameOfItsOwnAndAMeaning) {
  const auto reply = servers.ask(2, lock::Admin(lock::GetMetrics{}));
  ASSERT_TRUE(is<lock::Metrics>(reply));
  std::set<std::string> names;
  for (const auto& metric : base::get<lock::Metrics>(reply).metrics) {
    EXPECT_TRUE(names.insert(metric.name).second) << metric.name;
    EXPECT_EQ(metric.name.rfind("lockd_", 0), 0u) << metric.name;
    EXPECT_FALSE(metric.help.empty()) << metric.name;
    EXPECT_EQ(metric.kind == lock::MetricKind::histogram, !metric.buckets.empty()) << metric.name;
  }
  EXPECT_GT(names.size(), 50u);
}

lock::Query status_of(std::string name) {
  return lock::GetStatus{std::move(name)};
}
bool has_record(const lock::Reply& reply) {
  return base::get<lock::NameView>(reply).record.has_value();
}

TEST_F(OperatorTest, AFollowersReadSeesWhatWasAnsweredBefore) {
  const auto session = servers.open(1);
  ASSERT_TRUE(is<lock::StatusSet>(servers.ask(1, set_status(session, 1, "a", "done"))));
  EXPECT_TRUE(has_record(servers.ask(3, status_of("a"))));
  EXPECT_GE(servers.at(3).node.raft().counters().reads_forwarded, 1u);
}

TEST_F(OperatorTest, AServerThatIsCutOffAnswersStaleReadsOnly) {
  const auto session = servers.open(1);
  servers.isolate(3);
  ASSERT_TRUE(is<lock::StatusSet>(servers.ask(1, set_status(session, 1, "a", "done"))));
  EXPECT_FALSE(has_record(servers.ask(3, status_of("a"), lock::Consistency::stale)));
  const auto ticket = servers.submit(3, status_of("a"));
  servers.run(1500ms);
  ASSERT_EQ(servers.replies(3, ticket).size(), 1u);
  EXPECT_TRUE(is<lock::NotLeader>(servers.replies(3, ticket)[0])) << "it knows of none";
}

TEST_F(OperatorTest, ALeaseReadAsksNobody) {
  servers.open(1);
  servers.ask(1, status_of("a"), lock::Consistency::lease);  // for which the others have to be asked
  servers.run(100ms);
  const auto ticket = servers.submit(1, status_of("a"), lock::Consistency::lease);
  const auto sends = servers.at(1).sends;
  servers.step(1);
  EXPECT_EQ(servers.replies(1, ticket).size(), 1u);
  EXPECT_EQ(servers.at(1).sends, sends);
  EXPECT_EQ(servers.at(1).node.raft().counters().reads_by_lease, 1u);
}

TEST_F(OperatorTest, WhoWaitsAtAServerThatLosesItsLeaderIsSentElsewhere) {
  const auto ticket = servers.submit(3, lock::Query(lock::WaitStatus{"job", std::nullopt}));
  servers.settle();
  ASSERT_TRUE(servers.replies(3, ticket).empty());
  servers.isolate(3);
  servers.run(1500ms);
  ASSERT_EQ(servers.replies(3, ticket).size(), 1u);
  EXPECT_TRUE(is<lock::NotLeader>(servers.replies(3, ticket)[0]));
}

TEST_F(OperatorTest, SettingsAreWrittenInTheLogAndAnsweredAsTheyAre) {
  const lock::Admin configure = lock::Configure{{{"waiters", 7}}};
  const auto done = servers.ask(1, configure);
  ASSERT_TRUE(is<lock::Settings>(done));
  EXPECT_EQ(servers.ask(1, configure), done) << "a retry sets the same";
  EXPECT_EQ(servers.ask(1, lock::Query(lock::GetSettings{})), done);
  servers.run(1s);
  EXPECT_EQ(servers.at(2).node.machine().digest(), servers.at(1).node.machine().digest());
  EXPECT_TRUE(is<lock::Refused>(servers.ask(1, lock::Admin(lock::Configure{{{"no-such", 7}}}))));
}

TEST_F(OperatorTest, SettingsAreTheLeadersToPropose) {
  EXPECT_EQ(servers.ask(2, lock::Admin(lock::Configure{{{"waiters", 7}}})),
            lock::Reply(lock::NotLeader{"host1:1"}));
}

}  // namespace
}  // namespace node_test
