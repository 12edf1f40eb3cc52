// A request that would wait for itself.
#include "world.hpp"

namespace lock {
namespace {

class Cycle : public testing::Test {
 protected:
  World world;
  SessionId a = world.open(Millis(60'000), "a"), b = world.open(Millis(60'000), "b"),
            c = world.open(Millis(60'000), "c");
};

TEST_F(Cycle, OfTwoIsRefusedAndToldFromTheOneThatAsked) {
  world.take(a, "x");
  world.take(b, "y");
  world.ask(a, wait_for("y"));
  EXPECT_EQ(world.ask(b, wait_for("x")), Reply(Deadlock{{{"b", "x"}, {"a", "y"}}}));
  EXPECT_EQ(world.machine.view("x", world.now).waiters, 0u);
}

TEST_F(Cycle, OfVeryManyIsToldInShort) {
  constexpr int kSessions = 2'000;
  world.checks_each_command = false;
  std::vector<SessionId> ring;
  for (int i = 0; i < kSessions; ++i) {
    ring.push_back(world.open(Millis(60'000), std::string(200, 'w')));
    world.take(ring.back(), "n" + std::to_string(i));
  }
  for (int i = kSessions - 1; i > 0; --i)  // in this order each search for a cycle ends at once
    world.ask(ring[static_cast<std::size_t>(i)], wait_for("n" + std::to_string(i - 1)));
  world.checks_each_command = true;
  const auto reply = world.ask(ring.front(), wait_for("n" + std::to_string(kSessions - 1)));
  const auto& cycle = base::get<Deadlock>(reply).cycle;
  ASSERT_EQ(cycle.size(), 32u);
  EXPECT_EQ(cycle[16], (Deadlock::Link{"each of 1969 others", "the next"}));
  EXPECT_EQ(cycle.back().waits_for, "n0");
}

TEST_F(Cycle, OfThreeIsToldInItsOrder) {
  world.take(a, "x");
  world.take(b, "y");
  world.take(c, "z");
  world.ask(a, wait_for("y"));
  world.ask(b, wait_for("z"));
  EXPECT_EQ(world.ask(c, wait_for("x")), Reply(Deadlock{{{"c", "x"}, {"a", "y"}, {"b", "z"}}}));
}

// The search reaches `c` first, which has enough permits. The cycle leads through `d`, which lacks them.
TEST(CycleThroughASemaphore, IsFoundFromLevel6) {
  for (const base::Level level : {base::kLevelFifth, base::kLevelSixth}) {
    World world({}, level);
    const SessionId a = world.open(), b = world.open(), c = world.open(), d = world.open();
    const Wanted permit{"permits", Counted{2}};
    world.take(a, "of-a");
    world.take(c, "of-c");
    world.take(d, "of-d");
    ASSERT_THAT(world.ask(b, acquire({{"of-a"}, permit})), is<Queued>());
    ASSERT_THAT(world.ask(c, acquire({{"of-d"}, permit})), is<Queued>());
    ASSERT_THAT(world.ask(d, acquire({permit})), is<Queued>());
    EXPECT_THAT(world.ask(a, wait_for("of-c")), level == base::kLevelSixth ? is<Deadlock>() : is<Queued>());
  }
}

TEST_F(Cycle, DoesNotStopWhoDoesNotWait) {
  world.take(a, "x");
  world.take(b, "y");
  world.ask(a, wait_for("y"));
  EXPECT_THAT(world.ask(b, try_for("x")), is<Held>());
}

TEST_F(Cycle, GoesThroughThoseWhoStandBeforeInLine) {
  world.take(a, "x");
  world.take(b, "y");
  world.ask(c, acquire({{"x", Exclusive{}}, {"y", Exclusive{}}}));
  // Behind c, who waits for a.
  EXPECT_EQ(world.ask(a, acquire({{"z", Exclusive{}}, {"y", Shared{}}})),
            Reply(Deadlock{{{"a", "y"}, {"c", "x"}}}));
}

TEST_F(Cycle, GoesThroughWhatWaitsBelowAHolder) {
  const auto child = world.open(Millis(60'000), "child", a);
  world.take(a, "x");
  world.take(b, "y");
  world.ask(child, wait_for("y"));
  EXPECT_EQ(world.ask(b, wait_for("x")), Reply(Deadlock{{{"b", "x"}, {"child", "y"}}}));
}

TEST_F(Cycle, IsClosedByWhatRunsUnderAHolder) {
  const auto child = world.open(Millis(60'000), "child", a);
  const auto below = world.open(Millis(60'000), "below", child);
  world.take(a, "x");
  world.take(b, "y");
  world.ask(b, wait_for("x"));
  EXPECT_EQ(world.ask(below, wait_for("y")), Reply(Deadlock{{{"below", "y"}, {"b", "x"}}}));
}

// At the first level these two are one owner, and `b` would be refused for a cycle.
TEST_F(Cycle, IsNotClosedBySiblings) {
  const auto one = world.open(Millis(60'000), "one", a), two = world.open(Millis(60'000), "two", a);
  world.take(one, "x");
  world.take(b, "y");
  world.ask(two, wait_for("y"));
  EXPECT_THAT(world.ask(b, wait_for("x")), is<Queued>());
}

TEST_F(Cycle, IsSeenThroughWhatAnEndedSessionLeftItsOwnerAtTheFirstLevel) {
  world = World({}, base::kLevelFirst);
  a = world.open(Millis(60'000), "a"), b = world.open(Millis(60'000), "b");
  const auto child = world.open(Millis(60'000), "child", a);
  world.take_detached(child, "x", Millis(50'000));
  world.apply(CloseSession{child});
  world.take(b, "y");
  world.ask(b, wait_for("x"));
  EXPECT_EQ(world.ask(a, wait_for("y")), Reply(Deadlock{{{"a", "y"}, {"b", "x"}}}));
}

TEST_F(Cycle, OfAPermitNeedsEveryPermitToBeStuck) {
  const auto permit = acquire({{"p", Counted{2}}});
  world.ask(a, permit);
  world.ask(b, permit);
  world.take(c, "x");
  world.ask(a, wait_for("x"));
  EXPECT_THAT(world.ask(c, permit), is<Queued>()) << "b may give its permit";
  EXPECT_THAT(world.ask(b, wait_for("x")), is<Deadlock>()) << "and now it would not";
}

TEST_F(Cycle, OfAPermitCountsThoseInLineForItWhoWaitForTheirOwnTurn) {
  const auto permit = acquire({{"p", Counted{2}}});
  world.ask(a, permit);
  world.take(b, "x");
  world.take(b, "y");
  world.ask(
      c, acquire({{"p", Counted{2}}, {"y", Exclusive{}}}));  // the other permit is c's turn, who waits for b
  EXPECT_THAT(world.ask(b, permit), is<Queued>()) << "a may give its permit";
  EXPECT_EQ(world.ask(a, wait_for("x")), Reply(Deadlock{{{"a", "x"}, {"b", "p"}}}));
}

TEST_F(Cycle, IsNotClosedByAPriorityThatIsGrantedAtOnce) {
  world.take(a, "x");
  world.take(c, "z");
  // a waits for y and z, so that y is free.
  world.ask(a, acquire({{"y", Exclusive{}}, {"z", Exclusive{}}}));
  world.ask(b, wait_for("x"));
  EXPECT_THAT(world.ask(b, acquire({{"y", Exclusive{}}}, Priority{1})), is<Deadlock>());
  EXPECT_FALSE(world.holder("y"));
}

TEST_F(Cycle, IsNotClosedByABarge) {
  world.take(a, "x");
  world.take(c, "z");
  world.ask(a, acquire({{"y", Exclusive{}}, {"z", Exclusive{}}}));
  world.ask(b, wait_for("x"));
  EXPECT_THAT(world.ask(b, acquire({{"y", Exclusive{}}}, Barge{})), is<Queued>()) << "b waits already";
  EXPECT_FALSE(world.holder("y"));
}

}  // namespace
}  // namespace lock
