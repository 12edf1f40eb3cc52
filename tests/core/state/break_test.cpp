// Holds that are taken from their holders, names that stay blocked, and who learns of it.
#include "world.hpp"

namespace lock {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class Breaking : public testing::Test {
 protected:
  std::vector<Taken> taken(SessionId session) {
    return base::get<KeptAlive>(world.apply(KeepAlive{session})).taken;
  }

  World world;
  SessionId holder = world.open(Millis(10'000), "holder"), admin = world.open(Millis(90'000), "admin"),
            next = world.open(Millis(90'000), "next");
};

TEST_F(Breaking, EndsTheHoldAndBlocksTheNameAsLongAsItMightHaveLasted) {
  const auto token = world.take(holder, "x");
  world.ask(next, wait_for("x"));
  world.pass(Millis(4'000));
  EXPECT_EQ(world.ask(admin, Break{"x", token, "stuck"}), Reply(Broken{Millis(6'000)}));
  EXPECT_FALSE(world.holder("x"));
  EXPECT_EQ(world.machine.view("x", world.now).blocked_for, Millis(6'000));
  world.pass(Millis(5'999));
  EXPECT_FALSE(world.has(next));
  world.pass(Millis(1));
  EXPECT_TRUE(world.has(next));
}

TEST_F(Breaking, IsConfirmedByAReleaseOfItsToken) {
  const auto token = world.take(holder, "x");
  world.ask(next, wait_for("x"));
  world.ask(admin, Break{"x", token, "stuck"});
  EXPECT_EQ(world.ask(holder, Release{"y", token}), Reply(NotHeld{}));
  EXPECT_EQ(world.ask(holder, Release{"x", token}), Reply(Released{}));
  EXPECT_TRUE(world.has(next));
  EXPECT_EQ(world.ask(holder, Release{"x", token}), Reply(NotHeld{}));
}

// The inner run of one command has ended; the outer goes on.
TEST_F(Breaking, IsOverOnlyWhenEveryEntryHasLetGo) {
  const auto token = world.take(holder, "x");
  const auto inner = world.open(Millis(10'000), "inner", holder);
  ASSERT_EQ(base::get<Granted>(world.ask(inner, wait_for("x"))).token, token);
  const auto entered = world.last(inner);
  world.ask(next, wait_for("x"));
  world.ask(admin, Break{"x", token, "stuck"});
  world.ask(inner, Leave{entered});
  EXPECT_FALSE(world.has(next));
  world.ask(holder, Release{"x", token});
  EXPECT_TRUE(world.has(next));
}

TEST_F(Breaking, IsNotConfirmedByAStranger) {
  const auto token = world.take(holder, "x");
  world.ask(admin, Break{"x", token, "stuck"});
  EXPECT_EQ(world.ask(next, Release{"x", token}), Reply(NotHeld{}));
  EXPECT_THAT(world.ask(next, try_for("x")), is<Held>());
}

TEST_F(Breaking, IsConfirmedByAClosedSession) {
  const auto token = world.take(holder, "x");
  world.ask(admin, Break{"x", token, "stuck"});
  world.apply(CloseSession{holder});
  EXPECT_THAT(world.ask(next, try_for("x")), is<Granted>());
}

TEST_F(Breaking, OfARunIsConfirmedByItsLateResult) {
  Once job;
  job.name = "job";
  const auto token = base::get<Granted>(world.ask(holder, job)).token;
  world.ask(next, job);
  world.ask(admin, Break{"job", token, "stuck"});
  EXPECT_FALSE(world.has(next));
  EXPECT_EQ(world.ask(holder, FinishOnce{"job", token, 0, {}}), Reply(StaleToken{}));
  EXPECT_TRUE(world.has(next));
}

TEST_F(Breaking, AtOnceAfterItWasBrokenFreesTheNames) {
  const auto token = world.take(holder, "x");
  world.ask(admin, Break{"x", token, "host3 is on fire"});
  EXPECT_EQ(world.ask(admin, Break{"x", token, "again"}), Reply(NotHeld{}));
  EXPECT_EQ(world.ask(admin, Break{"x", token, "free it", true}), Reply(Broken{Millis(0)}));
  EXPECT_THAT(world.ask(next, try_for("x")), is<Granted>());
}

TEST_F(Breaking, AtOnceBlocksNothing) {
  const auto token = world.take(holder, "x");
  world.ask(next, wait_for("x"));
  EXPECT_EQ(world.ask(admin, Break{"x", token, "stuck", true}), Reply(Broken{Millis(0)}));
  EXPECT_TRUE(world.has(next));
}

TEST_F(Breaking, IsToldToTheHolderUntilItLetsGo) {
  const auto token = world.take(holder, "x");
  world.ask(admin, Break{"x", token, "stuck"});
  EXPECT_THAT(taken(holder), ElementsAre(Taken{token, "broken by admin: stuck"}));
  EXPECT_THAT(taken(holder), ElementsAre(Taken{token, "broken by admin: stuck"}));
  EXPECT_THAT(taken(admin), IsEmpty());
  world.ask(holder, Release{"x", token});
  EXPECT_THAT(taken(holder), IsEmpty());
}

TEST_F(Breaking, IsStillReportedAfterAReleaseOfAnotherEntryOrName) {
  const auto token = world.take(holder, "x");
  world.ask(admin, Break{"x", token, "stuck"});
  EXPECT_EQ(world.ask(holder, Release{"x", token, DetachedEntry{next, Sequence(7)}}), Reply(NotHeld{}));
  EXPECT_EQ(world.ask(holder, Release{"y", token}), Reply(NotHeld{}));
  EXPECT_THAT(taken(holder), ElementsAre(Taken{token, "broken by admin: stuck"}));
}

TEST_F(Breaking, IsForgottenByALeaveToo) {
  const auto token = world.take(holder, "x");
  world.ask(admin, Break{"x", token, "stuck"});
  EXPECT_EQ(world.ask(holder, Leave{Sequence(1)}), Reply(NotHeld{}));
  EXPECT_THAT(taken(holder), IsEmpty());
}

TEST_F(Breaking, NeedsTheTokenAndAReason) {
  const auto token = world.take(holder, "x");
  EXPECT_EQ(world.ask(admin, Break{"x", token.next(), "stuck"}), Reply(NotHeld{}));
  EXPECT_EQ(world.ask(admin, Break{"y", token, "stuck"}), Reply(NotHeld{}));
  EXPECT_THAT(world.ask(admin, Break{"x", token, ""}), refused_because("reason"));
}

TEST_F(Breaking, OfOneNameBlocksAllOfItsGrant) {
  const auto reply = world.ask(holder, acquire({{"x", Exclusive{}}, {"y", Exclusive{}}}));
  const auto token = base::get<Granted>(reply).token;
  world.ask(admin, Break{"x", token, "stuck"});
  const auto held = base::get<Held>(world.ask(next, try_for("y")));
  EXPECT_THAT(held.holder, testing::HasSubstr("blocked"));
  world.ask(holder, Release{"y", token});
  EXPECT_THAT(world.ask(next, try_for("x")), is<Granted>());
}

TEST_F(Breaking, OfASilentHolderKeepsItsLockDelay) {
  auto request = wait_for("x");
  request.lock_delay = Millis(7'000);
  const auto token = base::get<Granted>(world.ask(holder, request)).token;
  const auto left = *world.machine.hold_left("x", token, world.now);
  EXPECT_EQ(world.ask(admin, Break{"x", token, "stuck"}), Reply(Broken{left + Millis(7'000)}));
  world.ask(next, wait_for("x"));
  world.pass(left + Millis(6'999));
  EXPECT_FALSE(world.has(next));
  world.pass(Millis(1));
  EXPECT_TRUE(world.has(next));
}

TEST_F(Breaking, OfAHolderWhoLetsGoOwesNoLockDelay) {
  auto request = wait_for("x");
  request.lock_delay = Millis(7'000);
  const auto token = base::get<Granted>(world.ask(holder, request)).token;
  world.ask(admin, Break{"x", token, "stuck"});
  world.ask(holder, Leave{Sequence(1)});
  EXPECT_THAT(world.ask(next, try_for("x")), is<Granted>());
}

TEST_F(Breaking, OfOnePermitBlocksThatPermit) {
  const auto permit = acquire({{"x", Counted{2}}});
  const auto token = base::get<Granted>(world.ask(holder, permit)).token;
  world.ask(admin, Break{"x", token, "stuck"});
  EXPECT_THAT(world.ask(next, permit), is<Granted>()) << "the other one";
  EXPECT_THAT(world.ask(admin, permit), is<Queued>());
  EXPECT_THAT(world.ask(admin, acquire({{"x", Counted{3}}})), refused_because("holder limit of 2"));
  world.ask(holder, Release{"x", token});
  EXPECT_TRUE(world.has(admin, world.last(admin).previous()));
}

TEST_F(Breaking, OfAReaderKeepsOutWritersOnly) {
  const auto read = acquire({{"x", Shared{}}});
  world.ask(admin, Break{"x", base::get<Granted>(world.ask(holder, read)).token, "stuck"});
  EXPECT_THAT(world.ask(next, read), is<Granted>());
  EXPECT_THAT(world.ask(admin, try_for("x")), is<Held>());
}

TEST_F(Breaking, ALeaseAndAMaximumCountForTheBlock) {
  auto request = detached("x", Millis(50'000));
  request.max_hold = Millis(30'000);
  const auto token = base::get<Granted>(world.ask(holder, request)).token;
  EXPECT_EQ(world.ask(admin, Break{"x", token, "stuck"}), Reply(Broken{Millis(30'000)}));
}

// `lockctl release x` in a script that `lockctl run x` has started.
TEST_F(Breaking, AReleaseFromBelowIsToldToTheHolder) {
  const auto token = world.take(holder, "x");
  const auto below = world.open(Millis(10'000), "below", holder);
  EXPECT_EQ(world.ask(below, Release{"x", token}), Reply(Released{}));
  EXPECT_THAT(taken(holder), ElementsAre(Taken{token, "released by below"}));
  EXPECT_THAT(world.ask(next, try_for("x")), is<Granted>());
}

TEST_F(Breaking, IsWhatEndsARunningHoldAndNoRelease) {
  const auto token = world.take(holder, "x");
  EXPECT_THAT(world.ask(admin, Release{"x", token}), refused_because("use `lockctl break`"));
  EXPECT_THAT(world.ask(admin, Downgrade{"x", token}), refused_because("only its holder can downgrade"));
  EXPECT_EQ(world.holder("x")->token, token);
}

class DroppedNotice : public Breaking {
 protected:
  void expect_confirmation(const Leave& leave) {
    world.ask(admin, Break{"x", world.take(holder, "x"), "stuck"});
    for (std::uint64_t i = 1; i <= Tuning().lost_holds; ++i) {
      const auto granted = base::get<Granted>(world.ask_as(holder, i + 1, try_for("y"), i));
      world.ask_as(admin, i + 1, Break{"y", granted.token, "stuck", true}, i);
    }
    ASSERT_FALSE(base::holds_alternative<Granted>(world.ask(next, try_for("x"))));
    const auto last = Tuning().lost_holds + 1;
    EXPECT_EQ(world.ask_as(holder, last + 1, leave, last), Reply(NotHeld{}));
    EXPECT_TRUE(base::holds_alternative<Granted>(world.ask(next, try_for("x"))));
  }
};

TEST_F(DroppedNotice, DoesNotKeepALeaveFromConfirmingTheBreak) {
  expect_confirmation({Sequence(1), "x"});
}

TEST_F(DroppedNotice, DoesNotKeepALeaveWithoutANameFromConfirmingTheBreak) {
  expect_confirmation({Sequence(1)});
}

TEST_F(Breaking, KeepsTheNewestOfWhatWasTaken) {
  for (int i = 0; i < 70; ++i) {
    const auto reply =
        world.ask_as(holder, static_cast<std::uint64_t>(i) + 1, try_for("x"), static_cast<std::uint64_t>(i));
    world.ask(admin, Break{"x", base::get<Granted>(reply).token, "stuck", true});
    world.ask_as(admin, world.last(admin).value + 1, Leave{Sequence(1)}, world.last(admin).value);
    world.skip(admin);
  }
  EXPECT_EQ(taken(holder).size(), 64u);
}

TEST(ManyBreaks, BlockTheNameUntilItsHolderCanHaveLearnedOfIt) {
  Limits limits;
  limits.tuning.lost_holds = 1;
  World world(limits);
  const SessionId holder = world.open(Millis(1'000)), breaker = world.open();
  const Token first = world.take(holder, "a"), second = world.take(holder, "b");
  world.ask(breaker, Break{"a", first, "a test"});
  world.ask(breaker, Break{"b", second, "a test"});
  world.pass(Millis(500));
  // This renewal extends the first hold in the client's view.
  ASSERT_EQ(base::get<KeptAlive>(world.apply(KeepAlive{holder})).taken.at(0).token, second);
  world.ask(holder, Release{"b", second});
  world.pass(Millis(900));
  EXPECT_THAT(world.ask(breaker, try_for("a")), testing::Not(is<Granted>()));
  EXPECT_EQ(base::get<KeptAlive>(world.apply(KeepAlive{holder})).taken.at(0).token, first);
  world.pass(Millis(1'000));
  EXPECT_THAT(world.ask(breaker, try_for("a")), is<Granted>());
}

TEST(ManyBreaks, FreeEveryNameOfAHolderThatRenewsAndNeverReleases) {
  Limits limits;
  limits.tuning.lost_holds = 1;
  World world(limits);
  const SessionId holder = world.open(Millis(1'000)), breaker = world.open();
  for (const char* name : {"a", "b", "c"})
    world.ask(breaker, Break{name, world.take(holder, name), "a test"});
  for (int renewal = 0; renewal < 12; ++renewal) {
    world.pass(Millis(500));
    ASSERT_THAT(world.apply(KeepAlive{holder}), is<KeptAlive>());
  }
  EXPECT_TRUE(world.machine.blocks().empty());
}

}  // namespace
}  // namespace lock
