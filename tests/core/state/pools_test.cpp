// Some names of a pool, whichever are free; and the slots of counted names.
#include "world.hpp"

namespace lock {
namespace {

using testing::ElementsAre;
using testing::Pair;
using Names = std::vector<std::string>;

Acquire any_of(const Names& names, std::uint32_t any = 1, const Mode& mode = Exclusive{}) {
  Acquire request;
  for (const auto& name : names) request.locks.push_back({name, mode});
  request.any = any;
  return request;
}

Names got(const std::optional<Reply>& reply) {
  const auto* granted = reply ? base::get_if<Granted>(&*reply) : nullptr;
  return granted == nullptr ? Names() : granted->names;
}

TEST(Pools, GiveTheFirstThatIsFreeInTheOrderAskedFor) {
  World world;
  const auto one = world.open(), two = world.open(), three = world.open();
  EXPECT_EQ(got(world.ask(one, any_of({"fast", "a", "slow"}))), Names{"fast"});
  EXPECT_EQ(got(world.ask(two, any_of({"fast", "slow", "a"}))), Names{"slow"});
  EXPECT_EQ(got(world.ask(three, any_of({"fast", "slow", "a"}))), Names{"a"});
  EXPECT_EQ(world.machine.holds().size(), 3u);
}

TEST(Pools, LeaveAllOtherQueuesWhenGranted) {
  World world;
  const auto holder = world.open(), other = world.open(), any = world.open(), reader = world.open();
  const auto token = world.take(holder, "a");
  world.ask(other, acquire({{"b", Shared{}}}));
  EXPECT_THAT(world.ask(any, any_of({"a", "b"})), is<Queued>());
  // A writer is ahead of it in the queue until that writer is granted another name.
  EXPECT_THAT(world.ask(reader, acquire({{"b", Shared{}}})), is<Queued>());
  world.ask(holder, Release{"a", token});
  EXPECT_EQ(got(world.late(any, Sequence(1))), Names{"a"});
  EXPECT_TRUE(world.has(reader));
  EXPECT_EQ(world.machine.state().locks.waiters(), 0u);
}

TEST(Pools, ShareQueuesWithRequestsForOneName) {
  World world;
  const auto holder = world.open(), by_name = world.open(), any = world.open(), late = world.open();
  const auto a = world.take(holder, "a"), b = world.take(holder, "b");
  world.ask(by_name, wait_for("a"));
  world.ask(any, any_of({"a", "b"}));
  world.ask(late, wait_for("b"));
  world.ask(holder, Release{"a", a});
  EXPECT_TRUE(world.has(by_name));
  EXPECT_FALSE(world.has(any));
  world.ask(holder, Release{"b", b});
  EXPECT_EQ(got(world.late(any, Sequence(1))), Names{"b"});
  EXPECT_FALSE(world.has(late));
}

TEST(Pools, OfWhomSeveralAreWantedWaitForAllAndStarveNot) {
  World world;
  const auto one = world.open(), two = world.open(), greedy = world.open(), late = world.open();
  const auto a = world.take(one, "a"), b = world.take(two, "b");
  world.ask(greedy, any_of({"a", "b", "c"}, 2));
  // c is free, but reserved for the request that waits for a second name.
  EXPECT_THAT(world.ask(late, wait_for("c")), is<Queued>());
  world.ask(two, Release{"b", b});
  EXPECT_EQ(got(world.late(greedy, Sequence(1))), (Names{"b", "c"}));
  EXPECT_FALSE(world.has(late));
  world.ask(one, Release{"a", a});
  EXPECT_EQ(world.machine.locks().size(), 2u);
}

TEST(Pools, AreAnsweredHeldOnlyWhereNothingIsFree) {
  World world;
  const auto holder = world.open(), other = world.open();
  world.take(holder, "a");
  auto request = any_of({"a", "b"});
  request.wait = false;
  EXPECT_EQ(got(world.ask(other, request)), Names{"b"});
  EXPECT_THAT(world.ask(world.open(), request), is<Held>());
}

TEST(Pools, DeadlockOnlyWhenTheLastNameIsStuck) {
  World world;
  const auto any = world.open(), one = world.open(), two = world.open();
  world.take(any, "key");
  world.take(one, "a");
  world.take(two, "b");
  EXPECT_THAT(world.ask(any, any_of({"a", "b"})), is<Queued>());
  EXPECT_THAT(world.ask(one, wait_for("key")), is<Queued>());
  EXPECT_THAT(world.ask(two, wait_for("key")), is<Deadlock>());
}

TEST(Pools, AreReacquiredByAChildOfTheHolder) {
  World world;
  const auto outer = world.open(), free = world.open();
  const auto first = world.ask(outer, any_of({"a", "b", "c"}));
  const auto inner = world.open(Millis(10'000), "inner", outer);
  const auto again = base::get<Granted>(world.ask(inner, any_of({"c", "b", "a"})));
  EXPECT_EQ(again.token, base::get<Granted>(first).token);
  EXPECT_EQ(again.names, Names{"a"});
  EXPECT_EQ(again.entries, 2u);
  EXPECT_THAT(world.ask(inner, any_of({"a", "b", "c"}, 2)), refused_because("holds some of these locks"));
  EXPECT_EQ(got(world.ask(free, any_of({"a", "b"}))), Names{"b"});
}

TEST(Pools, HaveMoreNamesThanAreWanted) {
  World world;
  const auto session = world.open();
  EXPECT_THAT(world.ask(session, any_of({"a", "b"}, 2)), refused_because("request fewer, or all of them"));
  EXPECT_THAT(world.ask(session, any_of({"a", "b", "a"})), refused_because("duplicate lock name a"));
  EXPECT_THAT(world.ask(session, any_of(Names(300, "a"))), refused_because("the limit is 256 names"));
}

TEST(Slots, AreTheLeastThatNobodyHas) {
  World world;
  std::vector<SessionId> sessions;
  std::vector<Token> tokens;
  for (std::uint32_t slot = 0; slot < 3; ++slot) {
    sessions.push_back(world.open());
    const auto granted = base::get<Granted>(world.ask(sessions.back(), acquire({{"a", Counted{3}}})));
    EXPECT_THAT(granted.slots, ElementsAre(Pair("a", slot)));
    tokens.push_back(granted.token);
  }
  const auto next = world.open();
  world.ask(next, acquire({{"a", Counted{3}}}));
  world.ask(sessions[1], Release{"a", tokens[1]});
  EXPECT_THAT(base::get<Granted>(*world.late(next, Sequence(1))).slots, ElementsAre(Pair("a", 1u)));
}

// The former holder may still be working.
TEST(Slots, StayTakenWhileABrokenHoldKeepsItsPermit) {
  World world;
  const auto first = world.open(), breaker = world.open(), next = world.open();
  const auto token = base::get<Granted>(world.ask(first, acquire({{"a", Counted{2}}}))).token;
  world.ask(breaker, Break{"a", token, "stuck"});
  const auto granted = base::get<Granted>(world.ask(next, acquire({{"a", Counted{2}}})));
  EXPECT_THAT(granted.slots, ElementsAre(Pair("a", 1u)));
}

TEST(Slots, AreOfCountedNamesAlone) {
  World world;
  const auto session = world.open();
  const auto granted = base::get<Granted>(
      world.ask(session, acquire({{"c", Counted{2}}, {"a", Exclusive{}}, {"b", Counted{5}}})));
  EXPECT_THAT(granted.slots, ElementsAre(Pair("b", 0u), Pair("c", 0u)));
  EXPECT_TRUE(base::get<Granted>(world.ask(session, wait_for("d"))).slots.empty());
}

}  // namespace
}  // namespace lock
