// Requests that are sent together with their OpenSession, and sessions that expire without an entry.
#include "tests/core/state/world.hpp"

namespace lock {
namespace {

class EarlyRequests : public testing::Test {
 protected:
  SessionOpened open(SessionId after = {}, const Identity& by = {}) {
    OpenSession request{Millis(10'000), "someone"};
    request.by = by;
    request.nonce = kNonce;
    request.after = after;
    request.is_temporary = true;
    return base::get<SessionOpened>(world_.apply(request));
  }
  Reply send(const Operation& operation, const Identity& by = {}) {
    return world_.apply(Sequenced{{}, Sequence(1), {}, operation, by, false, kNonce});
  }

  static constexpr std::uint64_t kNonce = 77;
  World world_;
};

TEST_F(EarlyRequests, AreAppliedOnceWhetherTheyHaveTheNonceOrTheId) {
  const auto session = open().session;
  const auto grant = send(wait_for("a"));
  ASSERT_THAT(grant, is<Granted>());
  world_.pass(Millis(4'000));
  const auto again = open();
  EXPECT_EQ(again.session, session);
  EXPECT_EQ(again.lease.end - again.lease.stamp, Millis(6'000));
  EXPECT_EQ(send(wait_for("a")), grant);
  EXPECT_EQ(world_.ask_as(session, 1, wait_for("a")), grant);
}

TEST_F(EarlyRequests, AreNotAppliedAgainAfterTheirSessionHasEnded) {
  const auto session = open().session;
  ASSERT_THAT(send(wait_for("a")), is<Granted>());
  world_.apply(CloseSession{session});
  EXPECT_FALSE(open().has_nonce);
  EXPECT_THAT(send(wait_for("a")), is<SessionExpired>());
  EXPECT_FALSE(world_.holder("a"));
}

TEST_F(EarlyRequests, LeaveMostSessionsToOtherClients) {
  Limits limits;
  limits.sessions = 100;
  world_ = World(limits);
  for (int i = 1; i < 10; ++i) world_.open();
  OpenSession request{Millis(10'000), "someone"};
  request.is_temporary = true;
  EXPECT_TRUE(base::get<SessionOpened>(world_.apply(request)).is_temporary);
  EXPECT_FALSE(base::get<SessionOpened>(world_.apply(request)).is_temporary);
}

TEST_F(EarlyRequests, NeedARecentHello) {
  for (int i = 0; i < 65; ++i) world_.open();
  EXPECT_FALSE(open().has_nonce);
  EXPECT_FALSE(open(SessionId(1'000)).has_nonce);
  EXPECT_TRUE(open(SessionId(3)).has_nonce);
}

TEST_F(EarlyRequests, CannotUseTheSessionOfAnotherAccount) {
  const auto own = open({}, {"alice"}), other = open({}, {"bob"});
  EXPECT_NE(own.session, other.session);
  EXPECT_FALSE(other.has_nonce);
  EXPECT_THAT(send(wait_for("a"), {"bob"}), is<SessionExpired>());
}

TEST_F(EarlyRequests, LeaveATemporarySessionThatExpiresWithTheNextEntry) {
  open();
  ASSERT_THAT(send(detached("a", Millis(60'000))), is<Granted>());
  EXPECT_EQ(world_.machine.next_expiry(), world_.now + Millis(60'000));
  world_.pass(Millis(10'000));
  EXPECT_TRUE(world_.machine.sessions().empty());
  EXPECT_TRUE(world_.holder("a"));
}

TEST_F(EarlyRequests, EndTheirSessionInTimeIfAHoldOrAWaiterDependsOnIt) {
  auto provisional = detached("a", Millis(60'000));
  provisional.provisional = Provisional::always;
  auto waiter = detached("busy", Millis(60'000));
  waiter.wait = true;
  for (const auto& request : {wait_for("a"), provisional, waiter}) {
    world_ = World();
    world_.take(world_.open(Millis(60'000)), "busy");
    open();
    send(request);
    EXPECT_EQ(world_.machine.next_expiry(), world_.now + Millis(10'000));
  }
}

TEST(ReleaseThatReportsTheEnd, DoesSoOnlyForTheLastEntry) {
  World world;
  const auto holder = world.open(), other = world.open();
  const auto token = world.take_detached(holder, "a", Millis(60'000));
  world.take_detached(holder, "a", Millis(60'000));
  const Release release{.name = "a", .token = token, .reports_end = true};
  EXPECT_EQ(world.ask(other, release), Reply(Released{false}));
  EXPECT_EQ(world.ask(other, release), Reply(Released{true}));
}

}  // namespace
}  // namespace lock
