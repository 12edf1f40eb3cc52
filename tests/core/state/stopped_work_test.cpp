// Tests what the servers do for work that is being stopped, has been stopped, or outlasts its release.
#include "world.hpp"

namespace lock {
namespace {

class StoppedHolds : public testing::Test {
 protected:
  static constexpr Millis kLease{10'000}, kDelay{5'000};

  Reply ask(const Operation& operation) { return world.ask(world.open(), operation); }
  Token take(const Acquire& request) {
    holder = world.open(kLease);
    return base::get<Granted>(world.ask_as(holder, 1, request)).token;
  }
  Token take_with_delay(Acquire request) {
    request.lock_delay = kDelay;
    return take(request);
  }
  Reply leave_stopped() {
    return world.ask_as(holder, 2, Leave{.acquire = Sequence(1), .name = "x", .was_stopped = true});
  }
  DetachedEntry entry() const { return {holder, Sequence(1)}; }
  void expect_free_after(Millis time) {
    world.pass(time - Millis(1));
    EXPECT_THAT(ask(try_for("x")), is<Held>());
    world.pass(Millis(1));
    EXPECT_THAT(ask(try_for("x")), is<Granted>());
  }
  static Renew report(Token token) {
    return {.name = "x", .token = token, .ttl = kLease, .is_stopping = true};
  }

  World world;
  SessionId holder;
};

TEST_F(StoppedHolds, StayBlockedForALeaseAfterTheLastReportOfWork) {
  const auto token = take(try_for("x"));
  ask(Break{"x", token, "a test"});
  for (int round = 0; round < 5; ++round) {
    world.pass(kLease / 2);
    EXPECT_THAT(ask(report(token)), is<Renewed>());
  }
  expect_free_after(kLease);
  EXPECT_THAT(ask(report(token)), is<NotHeld>());
}

TEST_F(StoppedHolds, AreFreedByAnImmediateBreakDespiteAReport) {
  const auto token = take(try_for("x"));
  ask(Break{"x", token, "a test"});
  ask(report(token));
  ask(Break{"x", token, "a test", true});
  EXPECT_THAT(ask(try_for("x")), is<Granted>());
}

TEST_F(StoppedHolds, GetNoLongerLeaseFromAReport) {
  EXPECT_THAT(ask(report(take(detached("x", kDelay)))), is<NotHeld>());
  expect_free_after(kDelay);
}

TEST_F(StoppedHolds, AreFollowedByTheirLockDelay) {
  take_with_delay(try_for("x"));
  EXPECT_THAT(leave_stopped(), is<Released>());
  expect_free_after(kDelay);
}

TEST_F(StoppedHolds, AreFollowedByTheirLockDelayAfterAConfirmedBreak) {
  const auto token = take_with_delay(detached("x", kLease));
  ask(Break{"x", token, "a test"});
  EXPECT_THAT(ask(Release{.name = "x", .token = token, .entry = entry(), .was_stopped = true}),
              is<Released>());
  expect_free_after(kDelay);
}

TEST_F(StoppedHolds, HaveNoLockDelayBelowLevelSeven) {
  World old({}, base::kLevelSixth);
  auto request = try_for("x");
  request.lock_delay = kDelay;
  const auto session = old.open();
  old.ask_as(session, 1, request);
  old.ask_as(session, 2, Leave{.acquire = Sequence(1), .name = "x", .was_stopped = true});
  EXPECT_THAT(old.ask(old.open(), try_for("x")), is<Granted>());
}

TEST_F(StoppedHolds, LoseTheirOwnerAndGetALeaseWhenTheirReleaseWaitsForWork) {
  auto request = detached("x", kNoExpiry);
  request.terms.owner = base::Bytes("job");
  const auto token = take(request);
  EXPECT_THAT(ask(Renew{.name = "x", .token = token, .ttl = kLease, .entry = entry(), .is_released = true}),
              is<Renewed>());
  request.wait = false;
  EXPECT_THAT(ask(request), is<Held>());
  expect_free_after(kLease);
}

}  // namespace
}  // namespace lock
