#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// A session of group 1 holds a lock in the first group.
struct RemoteHolder : RemoteGroup {
  RemoteHolder() {
    add_group();
    session = open_near(1, "z", 3s);
    grant = expect<lock::Granted>(sequenced(session, 1, lock_of("a")));
  }
  bool is_held() { return machine(1, 0).holds().contains(grant.token); }
  lock::Command renewal() const { return lock::KeepAlive{session}; }
  void remove_groups() {
    move({}, 0);
    expect<lock::MapChanged>(lock::Admin(lock::ChangeMap{lock::RemoveGroups{}}));
  }

  lock::SessionId session;
  lock::Granted grant;
};

TEST_F(RemoteHolder, KeepsItsLockWhileItRenews) {
  for (int i = 0; i < 5; ++i) {
    cluster.run(2s);
    expect<lock::KeptAlive>(renewal());
  }
  EXPECT_TRUE(is_held());
}

TEST_F(RemoteHolder, LosesItsLockAfterItsLeaseAlthoughItsOwnGroupIsDown) {
  stop_group();
  EXPECT_TRUE(is_held());
  cluster.run(1500ms);
  EXPECT_FALSE(is_held());
}

TEST_F(RemoteHolder, IsNeverRenewedAfterItHasExpiredInOneGroup) {
  stop_group();
  cluster.run(1500ms);
  cluster.cut.clear();
  expect<lock::SessionExpired>(renewal());
  cluster.run(1s);
  EXPECT_THAT(machine(1, 0).placement()->ended_sessions, IsEmpty());
}

using GroupRemoval = RemoteHolder;

TEST_F(GroupRemoval, IsRefusedWhileAGroupHasNames) {
  EXPECT_THAT(reply_to(1, lock::Admin(lock::ChangeMap{lock::RemoveGroups{}})),
              is_refused_with("cannot be removed"));
}

TEST_F(GroupRemoval, LeavesAClusterThatRoutesNothingAndSkipsNoTokens) {
  remove_groups();
  cluster.run(200ms);
  for (const auto& server : cluster.servers) EXPECT_EQ(server->host->replicas().size(), 1u);
  const auto routed = cluster.at(1).host->routed_calls();
  const auto first = expect<lock::Granted>(sequenced(session, 2, lock_of("x"))).token;
  EXPECT_EQ(expect<lock::Granted>(sequenced(session, 3, lock_of("y"))).token, first.next());
  EXPECT_EQ(cluster.at(1).host->routed_calls(), routed);
}

TEST_F(GroupRemoval, HandsTheSessionsToTheFirstGroup) {
  remove_groups();
  cluster.run(2s);
  expect<lock::KeptAlive>(renewal());
  cluster.run(2s);
  EXPECT_TRUE(is_held());
  cluster.run(1500ms);
  EXPECT_FALSE(is_held());
}

// The client derives the end of a hold from its earlier readings of the clock.
TEST_F(GroupRemoval, ContinuesTheClockThatASessionKnows) {
  stop_group();
  cluster.run(20s);
  heal();
  session = open_near(1, "z");
  const auto before = expect<lock::KeptAlive>(renewal()).lease.stamp;
  ASSERT_GT(machine(1, 0).stamp(), before + 10s);
  remove_groups();
  auto limited = lock_of("x");
  limited.max_hold = 5s;
  EXPECT_LT(expect<lock::Granted>(sequenced(session, 1, limited)).ends_by, before + 6s);
  EXPECT_LT(expect<lock::KeptAlive>(renewal()).lease.stamp, before + 1s);
}

TEST_F(GroupRemoval, TellsTheClientThatItsHoldsHaveAnotherClock) {
  session = open_near(1, "z");
  remove_groups();
  EXPECT_FALSE(expect<lock::KeptAlive>(renewal()).visited.empty());
}

TEST_F(GroupRemoval, KeepsTheAuditTrail) {
  expect<lock::Granted>(sequenced(session, 2, lock_of("z")));
  remove_groups();
  EXPECT_EQ(expect<lock::AuditTrail>(lock::Query(lock::GetAudit{"z"})).entries.size(), 1u);
}

TEST_F(GroupRemoval, AllowsNewGroupsWithNewIds) {
  remove_groups();
  const lock::Admin add = lock::AddGroup{.request = 77};
  EXPECT_EQ(expect<lock::GroupAdded>(add).group, GroupId(2));
  EXPECT_EQ(expect<lock::GroupAdded>(add).group, GroupId(2));
  move({"m", ""}, 2);
  auto detached = lock_of("z");
  detached.detached = 5s;
  expect<lock::Granted>(sequenced(session, 2, detached));
}

// The outer session has the higher id, because group 1 has opened it.
TEST_F(RemoteHolder, KeepsItsEntryWhenACommandUnderItsChildReleases) {
  const auto open_under = [&](std::vector<lock::SessionId> ancestors) {
    return expect<lock::SessionOpened>(
               lock::Command(lock::OpenSession{
                   .ttl = 60s, .who = "test", .ancestors = std::move(ancestors), .near = "a"}))
        .session;
  };
  const auto inner = open_under({session});
  expect<lock::Granted>(sequenced(inner, 1, lock_of("a")));
  expect<lock::Released>(sequenced(open_under({session, inner}), 1, lock::Release{"a", grant.token}));
  EXPECT_THAT(machine(1, 0).holds().at(grant.token).entries,
              ElementsAre(testing::Field(&lock::HoldEntry::session, session)));
}

}  // namespace
}  // namespace host
