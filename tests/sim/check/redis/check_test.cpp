// Histories of Redis clients that are wrong in one respect, each beside the closest one that is right.
#include "sim/check/redis/check.hpp"

#include <gtest/gtest.h>

namespace check::redis {
namespace {

using Outcome = Operation::Outcome;
constexpr std::int64_t kMs = 1'000'000;

Call command(Arguments args) {
  return {{{std::move(args)}}};
}

// The operation lasts for one millisecond.
Operation at(std::int64_t ms, Call call, Reply reply, Outcome outcome = Outcome::replied) {
  return {{std::move(call)}, false, 0, "c1", 0, ms * kMs, (ms + 1) * kMs, outcome, std::move(reply)};
}
Operation at(std::int64_t ms, const Arguments& args, Reply reply, Outcome outcome = Outcome::replied) {
  return at(ms, command(args), std::move(reply), outcome);
}

Operation watched(Operation operation, bool is_multi) {
  operation.watcher = 1;
  operation.is_multi = is_multi;
  return operation;
}

bool passes(const KeySet& operations, bool clocks_are_bounded = true) {
  const auto report = check_operations({{operations}, {}}, clocks_are_bounded);
  EXPECT_EQ(report.undecided, 0u);
  return !report.violation;
}

const Arguments kGet = {"GET", "k"}, kDel = {"DEL", "k"};
Arguments acquire(const char* owner) {
  return {"SET", "k", owner, "NX", "PX", "100"};
}

TEST(RedisCheck, AllowsASecondHolderOnlyAfterTheTtl) {
  const auto first = at(0, acquire("a"), ok());
  EXPECT_TRUE(passes({first, at(100, acquire("b"), ok())}));
  EXPECT_FALSE(passes({first, at(80, acquire("b"), ok())}));
  EXPECT_TRUE(passes({first, at(80, acquire("b"), ok())}, false));
}

TEST(RedisCheck, DoesNotLetAnEarlierTtlExcuseTheLossOfALaterValue) {
  EXPECT_FALSE(passes({at(0, acquire("a"), ok()), at(10, {"SET", "k", "b"}, ok()), at(500, kGet, {})}));
}

TEST(RedisCheck, FindsALostUpdateAndAnElementThatWasPoppedTwice) {
  const Arguments increment = {"INCR", "k"}, pop = {"LPOP", "k"};
  EXPECT_TRUE(passes({at(0, increment, integer(2)), at(0, increment, integer(1))}));
  EXPECT_FALSE(passes({at(0, increment, integer(1)), at(0, increment, integer(1))}));
  const auto push = at(0, {"RPUSH", "k", "a"}, integer(1));
  EXPECT_TRUE(passes({push, at(5, pop, {}), at(5, pop, bulk("a"))}));
  EXPECT_FALSE(passes({push, at(5, pop, bulk("a")), at(5, pop, bulk("a"))}));
}

TEST(RedisCheck, LetsAnUnknownOutcomeTakeEffectLateButOnlyOnce) {
  const auto unknown = at(0, {"INCR", "k"}, {}, Outcome::unknown);
  EXPECT_TRUE(passes({unknown, at(10, kGet, {}), at(20, kGet, bulk("1"))}));
  EXPECT_FALSE(passes({unknown, at(20, kGet, bulk("2"))}));
}

TEST(RedisCheck, KeepsTheWritesOfAFailedScriptButNotOfAStoppedOne) {
  Call script{{{{"SET", "k", "a"}}}, Call::Kind::script, Call::Ending::fails};
  EXPECT_TRUE(passes({at(0, script, error("ERR failed")), at(5, kGet, bulk("a"))}));
  EXPECT_FALSE(passes({at(0, script, error("ERR failed")), at(5, kGet, {})}));
  script.ending = Call::Ending::exceeds_limit;
  for (const auto outcome : {Outcome::no_effect, Outcome::unknown}) {
    EXPECT_TRUE(passes({at(0, script, error("ERR"), outcome), at(5, kGet, {})}));
    EXPECT_FALSE(passes({at(0, script, error("ERR"), outcome), at(5, kGet, bulk("a"))}));
  }
}

TEST(RedisCheck, RequiresExecToFailExactlyAfterAWrite) {
  const auto watch = watched(at(5, {"WATCH", "k"}, ok()), false);
  const auto executed = watched(at(20, {"INCR", "n"}, array({integer(1)})), true);
  const auto aborted = watched(at(20, {"INCR", "n"}, {}), true);
  const auto write = at(10, {"SET", "k", "a"}, ok());
  EXPECT_TRUE(passes({watch, executed}));
  EXPECT_FALSE(passes({at(0, {"SET", "k", "b"}, ok()), watch, aborted}));
  EXPECT_TRUE(passes({watch, write, aborted}));
  EXPECT_FALSE(passes({watch, write, executed}));

  const auto erase = at(15, kDel, integer(1));
  EXPECT_FALSE(passes({watch, write, erase, executed}));
  EXPECT_FALSE(passes({at(0, {"SET", "k", "b"}, ok()), watch, write, erase, executed}));
}

TEST(RedisCheck, RequiresATokenToStayAndThenToRise) {
  const auto token = [](std::int64_t ms, std::int64_t value) {
    return at(ms, {"LOCKD.TOKEN", "k", "a"}, integer(value));
  };
  const auto first = at(0, acquire("a"), ok()), erase = at(10, kDel, integer(1));
  EXPECT_TRUE(passes({first, token(5, 7), token(8, 7), erase, at(15, acquire("a"), ok()), token(20, 8)}));
  EXPECT_FALSE(passes({first, token(5, 7), token(8, 8)}));
  EXPECT_FALSE(passes({first, token(5, 7), erase, at(15, acquire("a"), ok()), token(20, 7)}));
}

// The messages a, b and c are published at 10, 20 and 30 ms, and all arrive at 40 ms.
bool delivers(const Arguments& payloads, Outcome of_b = Outcome::replied) {
  Subscriber subscriber{"c2", {"news"}, 0, kMs, {}};
  for (const auto& payload : payloads) subscriber.deliveries.push_back({"news", "news", payload, 40 * kMs});
  const KeySet published = {at(10, {"PUBLISH", "news", "a"}, integer(1)),
                            at(20, {"PUBLISH", "news", "b"}, integer(1), of_b),
                            at(30, {"PUBLISH", "news", "c"}, integer(1))};
  return !check_messages({{published}, {subscriber}});
}

TEST(RedisMessageCheck, FindsDuplicatesDisorderAndGaps) {
  EXPECT_TRUE(delivers({"a", "b", "c"}));
  EXPECT_TRUE(delivers({"a"}));
  EXPECT_FALSE(delivers({"a", "b", "b", "c"}));
  EXPECT_FALSE(delivers({"a", "c", "b"}));
  EXPECT_FALSE(delivers({"a", "c"}));
  EXPECT_FALSE(delivers({"x"}));
}

TEST(RedisMessageCheck, FindsAGapOnAnotherChannel) {
  Subscriber subscriber{"c2", {"news", "sport"}, 0, kMs, {{"sport", "sport", "b", 40 * kMs}}};
  const KeySet published = {at(10, {"PUBLISH", "news", "a"}, integer(1)),
                            at(20, {"PUBLISH", "sport", "b"}, integer(1))};
  EXPECT_TRUE(check_messages({{published}, {subscriber}}));
  subscriber.deliveries.insert(subscriber.deliveries.begin(), {"news", "news", "a", 39 * kMs});
  EXPECT_FALSE(check_messages({{published}, {subscriber}}));
}

TEST(RedisMessageCheck, AcceptsAMessageWithAnUnknownOutcomeButNotARefusedOne) {
  EXPECT_TRUE(delivers({"a", "c"}, Outcome::unknown));
  EXPECT_TRUE(delivers({"a", "c", "b"}, Outcome::unknown));
  EXPECT_FALSE(delivers({"a", "b", "c"}, Outcome::no_effect));
}

}  // namespace
}  // namespace check::redis
