#include "core/host/replicas/deadlocks.hpp"

#include "tests/core/state/world.hpp"

namespace host {
namespace {

using lock::SessionId;
using testing::ElementsAre;
using testing::IsEmpty;

lock::Acquire wish(const std::string& name) {
  lock::Acquire acquire;
  acquire.locks.push_back({name, {}});
  return acquire;
}

// Two groups that know the same three sessions.
struct CirclesOfGroups : testing::Test {
  lock::World one, two;
  Waiters before_in_one, before_in_two;

  CirclesOfGroups() {
    for (int i = 0; i < 3; ++i) {
      one.open();
      two.open();
    }
  }
  std::vector<std::string> found() {
    auto all = waits_in(one.machine, before_in_one);
    add_waits(all, waits_in(two.machine, before_in_two));
    return names_in_cycles(std::move(all));
  }
};

TEST_F(CirclesOfGroups, AreFoundOnceTheyHaveStoodForAWhile) {
  one.take(SessionId(1), "a");
  two.take(SessionId(2), "b");
  one.ask(SessionId(2), wish("a"));
  two.ask(SessionId(1), wish("b"));
  // Behind them, and in no circle.
  two.take(SessionId(3), "c");
  one.ask(SessionId(3), wish("a"));
  EXPECT_THAT(found(), IsEmpty());
  EXPECT_THAT(found(), ElementsAre("a", "b"));
}

TEST_F(CirclesOfGroups, GoThroughWhatRunsUnderAHold) {
  const auto child = one.open(lock::Millis(10'000), "child", SessionId(1));
  two.open(lock::Millis(10'000), "child", SessionId(1));
  one.take(SessionId(1), "a");
  two.take(SessionId(2), "b");
  one.ask(SessionId(2), wish("a"));
  two.ask(child, wish("b"));
  found();
  EXPECT_THAT(found(), ElementsAre("a", "b"));
}

TEST_F(CirclesOfGroups, AreNoneWhereSomebodyCanGoOn) {
  one.take(SessionId(1), "a");
  two.take(SessionId(2), "b");
  one.ask(SessionId(2), wish("a"));
  two.ask(SessionId(3), wish("b"));
  found();
  EXPECT_THAT(found(), IsEmpty());
}

}  // namespace
}  // namespace host
