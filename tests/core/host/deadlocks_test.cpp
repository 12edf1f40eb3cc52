#include "core/host/replicas/deadlocks.hpp"

#include "tests/core/state/world.hpp"

namespace host {
namespace {

using lock::SessionId;
using testing::ElementsAre;
using testing::IsEmpty;

lock::Acquire acquire_of(const std::string& name) {
  lock::Acquire acquire;
  acquire.locks.push_back({name, {}});
  return acquire;
}

// Two groups that know the same three sessions.
struct DeadlocksAcrossGroups : testing::Test {
  lock::World one, two;
  Waiters before_in_one, before_in_two;

  DeadlocksAcrossGroups() {
    for (int i = 0; i < 3; ++i) {
      one.open();
      two.open();
    }
  }
  std::vector<std::string> found() {
    const auto first = waits_in(one.machine, before_in_one), second = waits_in(two.machine, before_in_two);
    const auto deadlocks = find_deadlocks(merge_waits({&first, &second}));
    return deadlocks.empty() ? std::vector<std::string>() : deadlocks.front();
  }
};

TEST(MergedWaits, KeepACycleBesideAGroupThatFillsTheLimit) {
  wire::Waits busy;
  for (std::uint64_t i = 10; i < 110; ++i) busy.waits.push_back({SessionId(i), SessionId(9), "slots"});
  const wire::Waits one{{{SessionId(1), SessionId(2), "b"}}, {}, {}},
      two{{{SessionId(2), SessionId(1), "a"}}, {}, {}};
  const auto of_server = merge_waits({&busy, &one}, 100);
  const auto all = merge_waits({&of_server, &two}, 100);
  EXPECT_EQ(all.waits.size(), 100U);
  EXPECT_EQ(find_deadlocks(all), (std::vector<std::vector<std::string>>{{"a", "b"}}));
}

TEST_F(DeadlocksAcrossGroups, AreFoundInTheSecondScan) {
  one.take(SessionId(1), "a");
  two.take(SessionId(2), "b");
  one.ask(SessionId(2), acquire_of("a"));
  two.ask(SessionId(1), acquire_of("b"));
  // Session 3 waits after them, and is in no cycle.
  two.take(SessionId(3), "c");
  one.ask(SessionId(3), acquire_of("a"));
  EXPECT_THAT(found(), IsEmpty());
  EXPECT_THAT(found(), ElementsAre("a", "b"));
}

TEST_F(DeadlocksAcrossGroups, AreFoundBetweenOwners) {
  const auto owned_by = [](const char* owner, const std::string& name) {
    auto request = acquire_of(name);
    request.detached = lock::kNoExpiry;
    request.terms.owner = base::Bytes(owner);
    return request;
  };
  one.ask(SessionId(1), owned_by("p", "a"));
  two.ask(SessionId(2), owned_by("q", "b"));
  one.ask(SessionId(3), owned_by("q", "a"));
  EXPECT_THAT(found(), IsEmpty());
  two.ask(two.open(), owned_by("p", "b"));
  EXPECT_THAT(found(), IsEmpty());
  EXPECT_THAT(found(), ElementsAre("a", "b"));
}

TEST_F(DeadlocksAcrossGroups, AreFoundBesideABusySemaphore) {
  auto permit = acquire_of("a-busy");
  permit.locks.front().mode = lock::Counted{100};
  for (int i = 0; i < 220; ++i) one.ask(one.open(), permit);
  one.take(SessionId(1), "b");
  two.take(SessionId(2), "c");
  one.ask(SessionId(2), acquire_of("b"));
  two.ask(SessionId(1), acquire_of("c"));
  EXPECT_THAT(found(), IsEmpty());
  EXPECT_THAT(found(), ElementsAre("b", "c"));
}

TEST_F(DeadlocksAcrossGroups, IncludeTheWaitsOfChildSessions) {
  const auto child = one.open(lock::Millis(10'000), "child", SessionId(1));
  two.open(lock::Millis(10'000), "child", SessionId(1));
  one.take(SessionId(1), "a");
  two.take(SessionId(2), "b");
  one.ask(SessionId(2), acquire_of("a"));
  two.ask(child, acquire_of("b"));
  found();
  EXPECT_THAT(found(), ElementsAre("a", "b"));
}

TEST_F(DeadlocksAcrossGroups, AreNotFoundWhileAPermitMayBeReleased) {
  lock::Acquire permit;
  permit.locks.push_back({"a", lock::Counted{2}});
  one.ask(SessionId(1), permit);
  one.ask(SessionId(3), permit);
  // The two worlds are unrelated, so only a hold in both shows that others may wait for this session.
  two.take(SessionId(3), "c");
  two.take(SessionId(2), "b");
  one.ask(SessionId(2), permit);
  two.ask(SessionId(1), acquire_of("b"));
  found();
  EXPECT_THAT(found(), IsEmpty());
  two.ask(SessionId(3), acquire_of("b"));
  found();
  EXPECT_THAT(found(), ElementsAre("a", "b"));
}

TEST_F(DeadlocksAcrossGroups, AreNotFoundWhileAnotherNameOfAPoolMayBeReleased) {
  auto pool = acquire_of("a");
  pool.locks.push_back({"c", {}});
  pool.any = 1;
  one.take(SessionId(1), "a");
  one.take(SessionId(3), "c");
  two.take(SessionId(2), "b");
  one.ask(SessionId(2), pool);
  two.ask(SessionId(1), acquire_of("b"));
  found();
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(DeadlocksAcrossGroups, AreNotFoundIfASessionCanContinue) {
  one.take(SessionId(1), "a");
  two.take(SessionId(2), "b");
  one.ask(SessionId(2), acquire_of("a"));
  two.ask(SessionId(3), acquire_of("b"));
  found();
  EXPECT_THAT(found(), IsEmpty());
}

}  // namespace
}  // namespace host
