// Tests requests that replace every older waiter.
#include "world.hpp"

namespace lock {
namespace {

Acquire preempt(const std::string& name) {
  return acquire({{name}}, Newest{.replaces_all = true});
}

bool is_replaced(const World& world, SessionId session) {
  const auto reply = world.late(session, Sequence(1));
  return reply && base::holds_alternative<Superseded>(*reply);
}

TEST(Preemption, ReplacesEveryWaiterThatNeedsItsNameAndOvertakesTheOthers) {
  World world;
  const auto holder = world.open();
  const auto token = world.take(holder, "x");
  world.take(holder, "y");
  Once job;
  job.name = "x";
  auto either = acquire({{"x"}, {"y"}});
  either.any = 1;
  const auto chooser = world.open();
  ASSERT_THAT(world.ask(chooser, either), is<Queued>());
  std::vector<SessionId> rivals;
  for (const Operation& request : std::vector<Operation>{wait_for("x"), acquire({{"x"}}, Priority{5}),
                                                         acquire({{"a"}, {"x", Shared{}}}), job})
    ASSERT_THAT(world.ask(rivals.emplace_back(world.open()), request), is<Queued>());
  const auto newest = world.open();
  ASSERT_THAT(world.ask(newest, preempt("x")), is<Queued>());
  for (const SessionId rival : rivals) EXPECT_TRUE(is_replaced(world, rival)) << rival.value;
  world.ask(holder, Release{"x", token});
  EXPECT_TRUE(world.has(newest));
  EXPECT_FALSE(world.late(chooser, Sequence(1)));
}

TEST(Preemption, OfAFreeNameReplacesAWaiterForSeveralNames) {
  World world;
  world.take(world.open(), "y");
  const auto rival = world.open();
  ASSERT_THAT(world.ask(rival, acquire({{"x"}, {"y"}})), is<Queued>());
  EXPECT_THAT(world.ask(world.open(), preempt("x")), is<Granted>());
  EXPECT_TRUE(is_replaced(world, rival));
}

TEST(Preemption, LeavesAPlainWaiterBelowLevelSix) {
  World world({}, base::kLevelFifth);
  world.take(world.open(), "x");
  world.ask(world.open(), wait_for("x"));
  world.ask(world.open(), preempt("x"));
  EXPECT_EQ(world.machine.view("x", world.now).waiters, 2u);
}

}  // namespace
}  // namespace lock
