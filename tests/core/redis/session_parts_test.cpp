// The parts of a Redis session that need no server.
#include <gtest/gtest.h>

#include "core/redis/interpreter.hpp"
#include "core/redis/multi_queue.hpp"
#include "core/redis/server_commands.hpp"
#include "tests/core/redis/process_cpu_clock.hpp"

namespace redis {
namespace {

TEST(RedisMultiQueue, AbortsAtOneCommandOverItsLimit) {
  MultiQueue queue;
  for (std::size_t i = 0; i < kQueuedMax; ++i) queue.add({"PING"});
  EXPECT_EQ(MultiQueue(queue).take().value().size(), kQueuedMax);
  EXPECT_EQ(queue.add({"PING"}), transaction_too_large());
  EXPECT_FALSE(std::move(queue).take());
}

TEST(RedisMultiQueue, CountsEmptyArgumentsAgainstItsLimitOnMemory) {
  constexpr std::size_t kArguments = 1'000, kCommandBytes = kArguments * sizeof(std::string);
  MultiQueue queue;
  std::size_t queued = 0;
  while (queued < 1'000 && !queue.add(Arguments(kArguments)).is_failure()) {
    ASSERT_GE(queue.bytes(), ++queued * kCommandBytes);
    ASSERT_LE(queue.bytes(), kQueuedMemoryMax);
  }
  EXPECT_GE(queued + 3, kQueuedMemoryMax / kCommandBytes);
  EXPECT_EQ(queue.bytes(), 0u);
  EXPECT_FALSE(std::move(queue).take());
}

TEST(RedisMultiQueue, AcceptsTheMostCommandsWithTheMostBytesInShortArguments) {
  MultiQueue queue;
  // 104 bytes in 33 arguments.
  Arguments command{"SADD", "members"};
  command.resize(33, "123");
  for (std::size_t i = 0; i < kQueuedMax; ++i) ASSERT_FALSE(queue.add(command).is_failure()) << i;
  EXPECT_EQ(std::move(queue).take().value().size(), kQueuedMax);
}

TEST(RedisScriptCache, EvictsTheOldestScriptWhenItIsFull) {
  ScriptCache cache;
  const auto first = cache.add("ci", std::string((4u << 20) - 1'000, 'a')),
             second = cache.add("ci", std::string((4u << 20) - 1'000, 'b'));
  EXPECT_NE(cache.find(first), nullptr);
  cache.add("ci", std::string(2'000, 'c'));
  EXPECT_EQ(cache.find(first), nullptr);
  EXPECT_NE(cache.find(second), nullptr);
}

TEST(RedisScriptCache, EvictsAndFlushesOnlyTheScriptsOfOneAccount) {
  ScriptCache cache;
  const auto small = cache.add("app", "return 1");
  for (const char filler : {'a', 'b', 'c'}) cache.add("ci", std::string(4u << 20, filler));
  cache.add("ci", "return 1");
  const auto own = cache.add("ci", "return 2");
  cache.flush("ci");
  EXPECT_NE(cache.find(small), nullptr);
  EXPECT_EQ(cache.find(own), nullptr);
}

TEST(RedisInterpreter, KnowsAScriptByItsDigestUntilTheCacheIsFlushed) {
  ScriptCache scripts;
  const Subscribers subscribers;
  ProcessCpuClock clock;
  Interpreter interpreter(scripts, subscribers, clock);
  const Arguments command{"EVALSHA", digest_of_script("return 1"), "0"};
  EXPECT_EQ(interpreter.script({"SCRIPT", "load", "return 1"}), Reply{command[1]});
  TransactionBuffer buffer;
  EXPECT_FALSE(interpreter.run(buffer, command, {}).is_failure());
  interpreter.script({"SCRIPT", "FLUSH"});
  EXPECT_TRUE(interpreter.run(buffer, command, {}).is_failure());
}

TEST(RedisInterpreter, DiscardsTheWritesOfAReadOnlyScript) {
  ScriptCache scripts;
  const Subscribers subscribers;
  ProcessCpuClock clock;
  TransactionBuffer buffer;
  buffer.load("k", nullptr);
  const Arguments command{"EVAL_RO", "return redis.call('set', KEYS[1], 1)", "1", "k"};
  EXPECT_TRUE(Interpreter(scripts, subscribers, clock).run(buffer, command, {}).is_failure());
  EXPECT_FALSE(buffer.has_changes());
}

TEST(RedisTransactionBuffer, WritesTheKeyOfATokenLastAndKnowsItsRevision) {
  TransactionBuffer buffer("db/");
  for (const char* key : {"a", "b"}) {
    buffer.load(std::string("db/") + key, nullptr);
    buffer.set(key, std::string("1"), {});
  }
  buffer.publish("news", "1");
  buffer.write_last("db/a");
  EXPECT_EQ(lock::key_of(buffer.transaction().writes.back()), "db/a");
  const auto known = buffer.known_after({lock::Revision(10), 0, {}});
  EXPECT_EQ(known.at(1).revision, lock::Revision(10));
  EXPECT_EQ(known.at(0).revision, lock::Revision(8));
  EXPECT_EQ(buffer.known_after({lock::Revision(200), 0, {}, 63}).at(0).revision, lock::Revision(72));
}

}  // namespace
}  // namespace redis
