// How many pipelined commands share a commit.
#include "core/redis/shared_commit.hpp"

#include <gtest/gtest.h>

#include "tests/core/redis/process_cpu_clock.hpp"

namespace redis {
namespace {

class RedisSharedCommit : public testing::Test {
 protected:
  // Gives the key `k` the value that the command creates.
  void store(const Arguments& command) {
    buffer.load("k", nullptr);
    interpreter.run(buffer, command, {});
    lock::KeyView view;
    view.value = base::Bytes(encode(*buffer.read("k").value));
    view.revision = view.created = lock::Revision(1);
    buffer.load("k", &view);
  }
  std::size_t count_shared(const std::vector<Arguments>& commands) {
    return run_together(interpreter, buffer, commands, {}).items.size();
  }

  ScriptCache scripts;
  Subscribers subscribers;
  ProcessCpuClock clock;
  Interpreter interpreter{scripts, subscribers, clock};
  TransactionBuffer buffer;
};

TEST_F(RedisSharedCommit, HasAllCommandsOnACollectionOfManyElements) {
  for (const std::string name : {"RPUSH", "SADD", "HSET", "ZADD"}) {
    Arguments create{name, "k"};
    for (int i = 0; i < 10'000; ++i) create.push_back(std::to_string(i));
    store(create);
    std::vector<Arguments> commands(128);
    for (std::size_t i = 0; i < commands.size(); ++i)
      commands[i] = {name, "k", "1", "new" + std::to_string(i)};
    EXPECT_EQ(count_shared(commands), commands.size()) << name;
  }
}

TEST_F(RedisSharedCommit, HasAllCommandsOnAValueOfAlmostTheLargestSize) {
  store({"RPUSH", "k", std::string(500u << 10, 'x')});
  EXPECT_EQ(count_shared({128, {"RPUSH", "k", "item"}}), 128u);
}

TEST_F(RedisSharedCommit, EndsBeforeTheValueOrItsEventsWouldNotFit) {
  store({"RPUSH", "k", std::string(500u << 10, 'x')});
  EXPECT_LT(count_shared({128, {"RPUSH", "k", std::string(100, 'x')}}), 128u);
  const auto transaction = buffer.transaction();
  EXPECT_TRUE(lock::check(transaction));
  EXPECT_NE(base::get<lock::PutKey>(transaction.writes.at(0)).events, "");
}

TEST_F(RedisSharedCommit, DoesNotLetALaterCommandHideThatTheFirstIsTooLarge) {
  store({"RPUSH", "k", std::string(500u << 10, 'x')});
  EXPECT_EQ(count_shared({{"RPUSH", "k", std::string(20u << 10, 'y')}, {"LPOP", "k"}}), 1u);
  EXPECT_FALSE(lock::check(buffer.transaction()));
}

}  // namespace
}  // namespace redis
