// A hold is entered again by its holder and by what runs under it.
#include "world.hpp"

namespace lock {
namespace {

class Reentry : public testing::Test {
 protected:
  Granted enter(SessionId session, const Acquire& request) {
    return base::get<Granted>(world.ask(session, request));
  }

  World world;
  SessionId parent = world.open(Millis(60'000), "parent");
  SessionId child = world.open(Millis(20'000), "child", parent);
  SessionId other = world.open(Millis(60'000), "other");
};

TEST_F(Reentry, GetsTheSameTokenAndCounts) {
  const auto first = enter(parent, wait_for("x"));
  const auto second = enter(child, wait_for("x"));
  EXPECT_EQ(second.token, first.token);
  EXPECT_EQ(second.entries, 2u);
  EXPECT_EQ(second.lease.end, world.now + Millis(20'000));
  EXPECT_EQ(world.holder("x")->entries, 2u);
}

TEST_F(Reentry, EndsTheHoldWithItsLastEntry) {
  enter(parent, wait_for("x"));
  enter(child, wait_for("x"));
  world.ask(other, wait_for("x"));
  EXPECT_EQ(world.ask(child, Leave{Sequence(1)}), Reply(Released{}));
  EXPECT_EQ(world.ask(child, Leave{Sequence(1)}), Reply(NotHeld{}));
  EXPECT_FALSE(world.has(other));
  EXPECT_EQ(world.ask(parent, Leave{Sequence(1)}), Reply(Released{}));
  EXPECT_TRUE(world.has(other));
}

TEST_F(Reentry, LosesTheEntryOfASessionThatEndsAndNoMore) {
  enter(parent, wait_for("x"));
  enter(child, wait_for("x"));
  world.apply(CloseSession{parent});
  ASSERT_TRUE(world.holder("x"));
  EXPECT_EQ(world.holder("x")->entries, 1u);
  world.pass(Millis(20'000));
  EXPECT_FALSE(world.holder("x"));
}

TEST_F(Reentry, IsOfTheOwnerAlsoForAChildsChild) {
  const auto token = enter(parent, wait_for("x")).token;
  const auto grandchild = world.open(Millis(20'000), "grandchild", child);
  EXPECT_EQ(enter(grandchild, wait_for("x")).token, token);
  EXPECT_THAT(world.ask(other, try_for("x")), is<Held>());
}

TEST_F(Reentry, IsNotOfASessionWhoseParentWasOver) {
  world.apply(CloseSession{parent});
  const auto orphan = world.open(Millis(20'000), "orphan", parent);
  world.ask(child, wait_for("x"));
  EXPECT_THAT(world.ask(orphan, try_for("x")), is<Held>());
}

TEST_F(Reentry, TakesLessThanWhatIsHeldAndNoMore) {
  enter(parent, wait_for("x"));
  EXPECT_EQ(enter(child, acquire({{"x", Shared{}}})).entries, 2u);
  EXPECT_THAT(world.ask(child, acquire({{"x", Counted{2}}})), refused_because("another mode"));
}

TEST_F(Reentry, RefusesAnUpgradeAsADeadlockWithItself) {
  enter(parent, acquire({{"x", Shared{}}}));
  EXPECT_EQ(world.ask(child, wait_for("x")), Reply(Deadlock{{{"child", "x"}}}));
}

TEST_F(Reentry, IsByOneGrantForAllNames) {
  enter(parent, wait_for("x"));
  EXPECT_THAT(world.ask(child, acquire({{"x", Exclusive{}}, {"y", Exclusive{}}})),
              refused_because("some of these locks"));
  enter(parent, wait_for("y"));
  EXPECT_THAT(world.ask(child, acquire({{"x", Exclusive{}}, {"y", Exclusive{}}})), is<Refused>());
}

TEST_F(Reentry, IsBounded) {
  Limits limits;
  limits.entries_per_hold = 2;
  world = World(limits);
  const auto session = world.open();
  enter(session, wait_for("x"));
  enter(session, wait_for("x"));
  EXPECT_THAT(world.ask(session, wait_for("x")), refused_because("acquired the lock 2 times"));
}

TEST_F(Reentry, ByADetachedEntryOutlivesTheBoundOne) {
  enter(parent, wait_for("x"));
  const auto again = enter(child, detached("x", Millis(30'000)));
  EXPECT_EQ(again.lease.end, world.now + Millis(30'000));
  world.apply(CloseSession{parent});
  world.apply(CloseSession{child});
  EXPECT_EQ(world.machine.hold_left("x", again.token, world.now), Millis(30'000));
  world.pass(Millis(30'000));
  EXPECT_FALSE(world.holder("x"));
}

TEST_F(Reentry, IsNotOfSiblings) {
  const auto sibling = world.open(Millis(20'000), "sibling", parent);
  world.take(child, "x");
  EXPECT_THAT(world.ask(sibling, try_for("x")), is<Held>());
  world.ask(sibling, wait_for("x"));
  world.ask(child, Leave{Sequence(1)});
  EXPECT_TRUE(world.has(sibling, Sequence(2)));
}

TEST_F(Reentry, IsOfSiblingsWhereWhatTheyRunUnderHoldsIt) {
  const auto sibling = world.open(Millis(20'000), "sibling", parent);
  const auto token = world.take(parent, "x");
  EXPECT_EQ(enter(child, wait_for("x")).token, token);
  EXPECT_EQ(enter(sibling, wait_for("x")).token, token);
}

TEST_F(Reentry, OutlivesASessionThatExpiredInTheMiddle) {
  const auto token = world.take(parent, "x");
  world.pass(Millis(30'000));
  const OpenSession open{Millis(20'000), "below", child, {parent, child}};
  const auto below = base::get<SessionOpened>(world.apply(open)).session;
  EXPECT_EQ(base::get<Granted>(world.ask_as(below, 1, wait_for("x"))).token, token);
}

TEST_F(Reentry, IsOfWhoShowsTheTokenOfADetachedHold) {
  const auto token = world.take_detached(other, "x", Millis(50'000)), bound = world.take(other, "y");
  const auto shown =
      base::get<SessionOpened>(world.apply(OpenSession{Millis(20'000), "shows", {}, {}, {token, bound}}));
  EXPECT_EQ(base::get<Granted>(world.ask_as(shown.session, 1, try_for("x"))).token, token);
  EXPECT_THAT(world.ask_as(shown.session, 2, try_for("y")), is<Held>());
}

TEST_F(Reentry, IsNotGrantedForATokenThatWasPresentedBeforeItWasIssued) {
  const auto guessed = world.machine.counters().token.next();
  const auto opened = world.apply(OpenSession{Millis(20'000), "guesses", {}, {}, {guessed}});
  ASSERT_EQ(world.take_detached(other, "x", Millis(50'000)), guessed);
  EXPECT_THAT(world.ask_as(base::get<SessionOpened>(opened).session, 1, try_for("x")), is<Held>());
}

TEST_F(Reentry, IsNeverOfAOnce) {
  const Once once{"x", Millis(60'000), 1, OnFail::replay, {}, true, {}};
  EXPECT_THAT(world.ask(parent, once), is<Granted>());
  EXPECT_THAT(world.ask(child, once), refused_because("already holds this name as a lock"));
  EXPECT_THAT(world.ask(child, wait_for("x")), refused_because("already running a once job"));
}

TEST_F(Reentry, IsUnderABoundedNumberOfOthers) {
  std::vector<SessionId> above;
  for (std::size_t i = 0; i <= Tuning{}.ancestors; ++i) above.push_back(world.open());
  EXPECT_THAT(world.apply(OpenSession{Millis(20'000), "deep", {}, above}),
              refused_because("the limit is 64 parent sessions"));
  above.pop_back();
  EXPECT_THAT(world.apply(OpenSession{Millis(20'000), "deep", {}, above}), is<SessionOpened>());
}

TEST_F(Reentry, AHoldIsAsStrongAsItsStrongestEntry) {
  enter(parent, wait_for("x"));
  enter(child, acquire({{"x", Shared{}}}));
  EXPECT_THAT(world.ask(other, acquire({{"x", Shared{}}})), is<Queued>());
  world.ask(parent, Leave{Sequence(1)});
  EXPECT_TRUE(world.has(other)) << "what is left reads only";
  EXPECT_EQ(world.events_of<HoldDowngraded>().size(), 1u);
}

TEST_F(Reentry, ADowngradeIsOfTheCallersEntry) {
  const auto token = world.take(parent, "x");
  world.take(child, "x");
  EXPECT_EQ(world.ask(child, Downgrade{"x", token}), Reply(Downgraded{}));
  EXPECT_EQ(world.holder("x")->mode, Mode(Exclusive{}));
  EXPECT_EQ(world.ask(parent, Downgrade{"x", token}), Reply(Downgraded{}));
  EXPECT_EQ(world.holder("x")->mode, Mode(Shared{}));
}

TEST_F(Reentry, ANameIsFreeOnceNoEntryAskedForIt) {
  enter(parent, acquire({{"x", Exclusive{}}, {"y", Exclusive{}}}));
  enter(child, wait_for("x"));
  world.ask(parent, Leave{Sequence(1)});
  EXPECT_THAT(world.ask(other, try_for("x")), is<Held>());
  EXPECT_THAT(world.ask(other, try_for("y")), is<Granted>());
}

TEST_F(Reentry, AMaximumHoldIsOfTheEntryThatAskedForIt) {
  const auto token = world.take(parent, "x");
  auto request = wait_for("x");
  request.max_hold = Millis(5'000);
  EXPECT_EQ(enter(child, request).ends_by, world.now + Millis(5'000));
  world.pass(Millis(5'000));
  EXPECT_EQ(world.holder("x")->token, token);
  EXPECT_EQ(world.holder("x")->entries, 1u);
  EXPECT_EQ(world.ask(child, Leave{Sequence(1)}), Reply(NotHeld{}));
}

TEST_F(Reentry, ARenewalPromisesNoMoreThanTheEntrysMaximum) {
  enter(child, wait_for("x"));
  auto request = detached("x", Millis(8'000));
  request.max_hold = Millis(10'000);
  const auto token = enter(child, request).token;
  EXPECT_EQ(world.ask(other, Renew{"x", token, Millis(60'000)}),
            Reply(Renewed{Lease{world.now, world.now + Millis(10'000)}}));
}

TEST_F(Reentry, TheRenewalOfANamedEntryEndsWithItsMaximum) {
  enter(child, detached("x", Millis(8'000)));
  auto request = detached("x", Millis(8'000));
  request.max_hold = Millis(10'000);
  const auto token = enter(child, request).token;
  EXPECT_EQ(world.ask(other, Renew{"x", token, Millis(60'000), DetachedEntry{child, Sequence(2)}}),
            Reply(Renewed{Lease{world.now, world.now + Millis(10'000)}}));
}

TEST_F(Reentry, WhatEndsOfASessionThatGoesOnHoldingIsNotTaken) {
  enter(child, wait_for("x"));
  auto request = wait_for("x");
  request.max_hold = Millis(1'000);
  enter(child, request);
  world.pass(Millis(1'000));
  EXPECT_TRUE(base::get<KeptAlive>(world.apply(KeepAlive{child})).taken.empty());
  EXPECT_EQ(world.holder("x")->entries, 1u);
}

TEST_F(Reentry, AnEntrysUncleanEndOwesTheLockDelay) {
  auto request = wait_for("x");
  request.lock_delay = Millis(10'000);
  enter(child, request);
  const auto below = world.open(Millis(3'000), "below", child);
  world.take(below, "x");
  world.pass(Millis(3'000));
  EXPECT_EQ(world.ask(child, Leave{Sequence(1)}), Reply(Released{}));
  EXPECT_THAT(world.ask(other, wait_for("x")), is<Queued>());
  world.pass(Millis(9'999));
  EXPECT_FALSE(world.has(other));
  world.pass(Millis(1));
  EXPECT_TRUE(world.has(other));
}

// A keeper that comes too late: its own entry was given back by then.
TEST_F(Reentry, AReleaseOfOneDetachedEntryNeverTakesAnother) {
  const auto token = world.take(parent, "x");
  world.take_detached(child, "x", Millis(50'000));
  world.take_detached(child, "x", Millis(50'000));
  const auto keeper = world.open(Millis(20'000), "keeper", parent);
  const Release first{"x", token, DetachedEntry{child, Sequence(1)}};
  EXPECT_EQ(world.ask(keeper, first), Reply(Released{}));
  EXPECT_EQ(world.ask(keeper, first), Reply(NotHeld{}));
  EXPECT_EQ(world.holder("x")->entries, 2u);
}

TEST_F(Reentry, AReleaseGivesBackAnEntryThatAskedForTheName) {
  const auto request = acquire({{"x", Exclusive{}}, {"y", Exclusive{}}});
  const auto token = enter(parent, request).token;
  world.take_detached(child, "x", Millis(50'000));
  world.take_detached(child, "y", Millis(50'000));
  world.ask(parent, Leave{Sequence(1)});
  EXPECT_EQ(world.ask(other, Release{"x", token}), Reply(Released{}));
  EXPECT_THAT(world.ask(other, try_for("y")), is<Held>());
  EXPECT_THAT(world.ask(other, try_for("x")), is<Granted>());
}

TEST_F(Reentry, WhatIsOwedIsOwedOnAllThatWasHeld) {
  auto request = acquire({{"x", Exclusive{}}, {"y", Exclusive{}}});
  request.lock_delay = Millis(30'000);
  enter(child, request);
  enter(child, acquire({{"x", Shared{}}}));
  world.pass(Millis(20'000));
  EXPECT_THAT(world.ask(other, try_for("y")), is<Held>());
  EXPECT_THAT(world.ask(other, acquire({{"x", Shared{}}})), is<Queued>());
}

TEST_F(Reentry, WhoShowsATokenIsWaitedForWithItsHold) {
  const auto token = world.take_detached(other, "x", Millis(50'000));
  world.apply(CloseSession{other});
  world.take(parent, "y");
  world.ask(parent, wait_for("x"));
  const OpenSession open{Millis(20'000), "shows", {}, {}, {token}};
  const auto shows = base::get<SessionOpened>(world.apply(open)).session;
  EXPECT_EQ(world.ask_as(shows, 1, wait_for("y")), Reply(Deadlock{{{"shows", "y"}, {"parent", "x"}}}));
}

TEST_F(Reentry, GoesOnForASessionOfTheFirstLevel) {
  world = World({}, base::kLevelFirst);
  parent = world.open(Millis(60'000), "parent"), child = world.open(Millis(60'000), "child", parent);
  other = world.open(Millis(60'000), "other");
  const auto token = world.take(parent, "x");
  world.take(other, "y");
  world.ask(child, wait_for("y"));
  world.machine.raise(base::Level(2));
  world.machine.check();
  EXPECT_EQ(enter(child, wait_for("x")).token, token);
  EXPECT_THAT(world.ask(other, wait_for("x")), is<Deadlock>());
}

TEST_F(Reentry, IsNotWaitedForTwiceByOneSessionOrBelowIt) {
  world.take(other, "x");
  world.ask(parent, wait_for("x"));
  EXPECT_THAT(world.ask(child, wait_for("x")), refused_because("request 1 of session 1"));
}

// `t=$(lockctl acquire x); lockctl release x --token $t` in a script that `lockctl run x` has started.
TEST_F(Reentry, AReleaseOfADetachedEntryLeavesTheHoldToWhoWasThereBefore) {
  const auto run = parent;
  const auto token = world.take(run, "x");
  const auto acquires = world.open(Millis(10'000), "acquire", run);
  ASSERT_EQ(base::get<Granted>(world.ask(acquires, detached("x", Millis(60'000)))).token, token);
  world.apply(CloseSession{acquires});
  const auto releases = world.open(Millis(10'000), "release", run), next = world.open();
  EXPECT_EQ(world.ask(releases, Release{"x", token}), Reply(Released{}));
  EXPECT_EQ(world.holder("x")->token, token);
  EXPECT_THAT(world.ask(next, try_for("x")), is<Held>());
  EXPECT_EQ(world.ask(run, Release{"x", token}), Reply(Released{}));
  EXPECT_THAT(world.ask(next, try_for("x")), is<Granted>());
}

}  // namespace
}  // namespace lock
