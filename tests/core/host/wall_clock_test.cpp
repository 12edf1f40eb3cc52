// The wall clock that a leader writes into the log.
#include "core/node/writes/epoch.hpp"
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

constexpr base::Duration kStart = std::chrono::days(20'000);

struct WallClocks : RemoteGroup {
  WallClocks() { set_clocks(kStart); }

  // To the log clock, a jump of all wall clocks is the same as an outage.
  void set_clocks(base::Duration start) {
    for (const auto& server : cluster.servers) server->wall = start;
    cluster.run(1s);
  }
  void acquire(const std::string& name) {
    expect<lock::Granted>(sequenced(open_near(1, name), 1, lock::Acquire{{{name}}, false, 1h, ""}));
  }
  lock::NameView status(const std::string& name) {
    return expect<lock::NameView>(lock::Query(lock::GetStatus{name}));
  }
};

auto is_about(lock::Millis time) {
  return testing::AllOf(testing::Ge(time), testing::Lt(time + 20s));
}

TEST_F(WallClocks, AddAnOutageToEveryAgeButToNoLease) {
  acquire("a");
  expect<lock::StatusSet>(sequenced(open_near(1, "a"), 1, lock::SetStatus{"a", "done", {}, "", {}, {}, 1h}));
  expect<lock::PolicyChanged>(
      lock::Admin(lock::ChangePolicy{{lock::AddKey{"ann", std::string(32, 'k'), {}, ""}}}));
  set_clocks(kStart + 10h);
  acquire("b");
  const auto view = status("a");
  EXPECT_THAT(view.holders.at(0).held_for, is_about(10h));
  EXPECT_THAT(view.holders.at(0).left, is_about(1h - 20s));
  EXPECT_THAT(view.record.value().age, is_about(10h));
  EXPECT_THAT(expect<lock::AuditTrail>(lock::Query(lock::GetAudit{"a"})).entries.back().age, is_about(10h));
  EXPECT_THAT(expect<lock::PolicyView>(lock::Query(lock::GetPolicy{})).keys.at(0).age, is_about(10h));
  EXPECT_THAT(status("b").holders.at(0).held_for, is_about(0s));
}

TEST_F(WallClocks, AddAnOutageToTheDurationOfARun) {
  lock::Once call;
  call.name = "job";
  call.keep = 1h;
  call.period = lock::Period{1'000, 2'000, 1'500, "1s"};
  const auto session = open_near(1, "job");
  const auto token = expect<lock::Granted>(sequenced(session, 1, call)).token;
  set_clocks(kStart + 10h);
  EXPECT_THAT(status("job").job.value().runs.at(0).duration, is_about(10h));
  expect<lock::OnceFinished>(sequenced(session, 2, lock::FinishOnce{"job", token, 0, {}}));
  EXPECT_THAT(status("job").job.value().runs.at(0).duration, is_about(10h));
}

TEST_F(WallClocks, KeepAnAgeThroughAMoveToAnotherGroup) {
  acquire("x");
  set_clocks(kStart + 10h);
  add_group();
  ASSERT_TRUE(machine(1, 1).locks().contains("x"));
  EXPECT_THAT(status("x").holders.at(0).held_for, is_about(10h));
}

TEST_F(WallClocks, NeverMakeAnAgeShorterThanTheLogHasMeasured) {
  acquire("a");
  set_clocks(kStart - 10h);
  EXPECT_THAT(status("a").holders.at(0).held_for, is_about(1s));
}

TEST_F(WallClocks, LeaveCountersThatStartedFromOne) {
  acquire("a");
  EXPECT_EQ(status("a").holders.at(0).token, lock::Token(1));
}

TEST(WallClock, RaisesTheCountersOnlyOnTheFirstLeaderAfterAStart) {
  TestCluster cluster;
  const auto leader = [&]() -> TestServer& {
    return **std::ranges::find_if(cluster.servers,
                                  [](const auto& one) { return one->host->node().raft().is_leader(); });
  };
  const auto set_clocks = [&](base::Duration start) {
    for (const auto& server : cluster.servers) server->wall = start;
    cluster.run(2s);
    return node::epoch_at({}, start - node::kEpochOrigin.time_since_epoch()).value();
  };
  cluster.run(2s);
  const auto first = leader().id.value;
  const lock::Command recover = lock::Recover{lock::kClockTokensMin.value, lock::Millis(0), "restored"};
  const wire::ClientRequest request{0, lock::Consistency::linearizable, recover};
  const auto bytes = wire::encode(request, base::kLevelNewest, lock::kMessageCodec);
  const wire::RelayedRequest relayed{1, server_identity(), bytes, GroupId(0)};
  const wire::Frame frame{wire::FrameType::relay, wire::encode(wire::RelayMessage{99, relayed}),
                          base::kLevelNewest};
  ASSERT_TRUE(leader().host->peer_frame(NodeId(first % 3 + 1), frame).ok());
  cluster.run(1s);

  const auto epoch = set_clocks(kStart);
  const auto counters = [&] { return leader().host->node().machine().counters(); };
  EXPECT_GE(counters().token, epoch);
  EXPECT_GE(counters().session.value, epoch.value);
  EXPECT_GE(counters().revision.value, epoch.value);
  cluster.elect(first % 3 + 1);
  const auto far_ahead = set_clocks(kStart + std::chrono::days(400));
  EXPECT_LT(counters().token, far_ahead);
}

}  // namespace
}  // namespace host
