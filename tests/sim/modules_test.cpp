// Tests the modules of a run one by one, without the event loop.
#include <gmock/gmock.h>

#include "sim/world/disaster_recovery.hpp"

namespace sim {
namespace {

using namespace std::chrono_literals;

// Three servers have started, and one machine is vacant.
class RunModules : public ::testing::Test {
 protected:
  RunModules() { cluster_.bootstrap(); }

  static Scenario scenario() {
    return parse_scenario(
               R"({"raftsim": 1, "name": "x", "cluster": {"servers": 3, "clients": 1, "joiners": 1},
        "workload": [{"program": "locks"}], "checks": ["raft_invariants"], "timeline": []})",
               "s.json")
        .value();
  }
  std::string violation() const { return run_.status.failed() ? run_.status.violation()->what : ""; }
  // Drops all events up to that time.
  void advance_to(Time time) {
    run_.queue.push(time, {.kind = EventKind::phase});
    while (run_.queue.pop().kind != EventKind::phase) {
    }
  }

  RunContext run_{scenario(), 1, nullptr, nullptr};
  Deployment deployment_{run_};
  SafetyChecks checks_{run_, deployment_};
  StateWatch states_{{deployment_.servers, deployment_.membership, deployment_.pauses, deployment_.network,
                      deployment_.clients.crowd(), 0},
                     4};
  ServerMonitor monitor_{run_, deployment_, checks_, states_, false};
  SimulatedCluster cluster_{run_, deployment_, checks_.raft, monitor_};
  DisasterRecovery recovery_{run_, deployment_, checks_, cluster_};
  Clock clock_{run_.queue, 0s, 0};
  ClientMachine client_{deployment_.surroundings, 4, clock_, run_.streams.stream("client")};
  HoldTracker holds_{client_};
  CallTracker calls_{client_, holds_, "client 1"};
};

TEST_F(RunModules, KeepOnlyTheFirstViolationAndItsLocation) {
  advance_to(2s);
  run_.status.set_actor(1);
  run_.status.fail({"a", "first"});
  run_.status.fail({"b", "second"}, {});
  EXPECT_EQ(violation(), "first");
  EXPECT_EQ(run_.status.location().at, 2s);
  EXPECT_EQ(run_.status.location().place, 1u);
}

TEST_F(RunModules, ReportAServerIdThatIsUsedTwice) {
  cluster_.join(3, host::NodeId(2));
  EXPECT_THAT(violation(), testing::StartsWith("id_reused"));
  EXPECT_FALSE(deployment_.is_up(3));
}

TEST_F(RunModules, ReserveAWipedMachineUntilItsMemberIsRemoved) {
  auto& membership = deployment_.membership;
  ASSERT_TRUE(cluster_.wipe(2));
  EXPECT_FALSE(cluster_.wipe(1));
  EXPECT_EQ(membership.resident(2), host::NodeId(3));
  EXPECT_THAT(membership.vacant(), testing::ElementsAre(3));
  auto smaller = membership.configuration();
  smaller.members.pop_back();
  membership.commit_configuration(smaller);
  EXPECT_THAT(membership.vacant(), testing::ElementsAre(2, 3));
}

TEST_F(RunModules, RestartNoServerOnADeadMachine) {
  for (const Place place : {0u, 1u}) cluster_.stop(place, Disk::End::killed);
  deployment_.pauses.set_dead(0);
  for (const Place place : {0u, 1u}) cluster_.restart(place);
  EXPECT_FALSE(deployment_.is_up(0));
  EXPECT_TRUE(deployment_.is_up(1));
}

TEST_F(RunModules, ReportACommittedEntryThatIsOnNoDisk) {
  checks_.raft.check_durability(deployment_.servers.at(0), {raft::Index(9), raft::Term(1)});
  EXPECT_THAT(violation(), testing::StartsWith("durability: server 1 considers index 9"));
}

TEST_F(RunModules, NeitherRecoverAMajorityNorRestoreAnUnreadableBackup) {
  // A server reports its configuration in its first step, which has not run.
  deployment_.membership.set_logged(0, deployment_.membership.configuration());
  EXPECT_FALSE(recovery_.recover());
  recovery_.end_backup("not a backup");
  EXPECT_THAT(violation(), testing::StartsWith("backup_unreadable"));
  EXPECT_FALSE(recovery_.restore());
}

TEST_F(RunModules, EndADetachedHoldAtItsLeaseDeadline) {
  lock::Acquire acquire;
  acquire.locks = {{"a"}};
  lock::Granted granted;
  granted.token = lock::Token(7);
  client::Finished finished;
  finished.outcome = lock::Reply(granted);
  finished.holds_until = client_.clock.now() + 1s;
  holds_.on_reply({lock::Operation(acquire), 1, 1, 0s}, finished, false);
  EXPECT_EQ(holds_.describe(), "a (7)");
  EXPECT_EQ(holds_.next_expiry(), 1s);
  advance_to(1s);
  EXPECT_TRUE(holds_.relied_on().empty());
  holds_.expire();
  EXPECT_TRUE(holds_.empty());
}

TEST_F(RunModules, ExpectNoPromptReplyToABlockingQuery) {
  calls_.renumber();
  calls_.begin(lock::Query(lock::WaitStatus{"a", {}}), {}, lock::Consistency::linearizable);
  EXPECT_FALSE(calls_.unanswered());
  advance_to(1s);
  calls_.begin(lock::Query(lock::GetStatus{"a"}), {}, lock::Consistency::linearizable);
  EXPECT_EQ(calls_.unanswered().value().since, 1s);
}

TEST(Orders, DropNewOrdersWhenTheOperatorIsBehindButNeverARejoin) {
  Orders orders;
  for (int i = 0; i < 5; ++i) enqueue(orders, {.kind = Order::Kind::add, .target = std::nullopt});
  EXPECT_EQ(orders.size(), 4u);
  enqueue(orders, {.kind = Order::Kind::rejoin, .target = 1});
  EXPECT_EQ(orders.front().kind, Order::Kind::rejoin);
}

}  // namespace
}  // namespace sim
