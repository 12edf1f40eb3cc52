// Counts the heap allocations of Redis commands that follow each other in one pipeline, script or MULTI.
#include "core/redis/commands/commands.hpp"

#include <gtest/gtest.h>
#include <sstream>

#include "tests/cost/heap.hpp"

namespace redis {
namespace {

// A copy of such an element allocates.
std::string element(int number) {
  return "an-element-on-the-heap-" + std::to_string(number);
}

// `#` stands for the number, and `@` for the element with that number.
void run(TransactionBuffer& buffer, const std::string& shape, int number) {
  Arguments args;
  std::istringstream stream(shape);
  for (std::string one; stream >> one;)
    args.push_back(one == "#" ? std::to_string(number) : one == "@" ? element(number) : one);
  EXPECT_FALSE(find_command(args.front())->run(buffer, args, {}).is_failure()) << shape;
}

TransactionBuffer collections_of(int size) {
  TransactionBuffer buffer;
  for (const char* key : {"h", "l", "s", "z", "other"}) buffer.load(key, nullptr);
  for (int i = 0; i < size; ++i) {
    for (const char* shape : {"HSET h @ #", "RPUSH l @", "SADD s @", "ZADD z # @"}) run(buffer, shape, i);
  }
  return buffer;
}

// The first run is left out, because it copies the collection.
std::uint64_t allocations_of(TransactionBuffer buffer, const std::string& shape) {
  run(buffer, shape, 0);
  const auto before = heap::allocations();
  for (int i = 1; i <= 20; ++i) run(buffer, shape, i);
  return heap::allocations() - before;
}

TEST(RedisCommandCost, DoesNotGrowWithTheCollection) {
  const auto usual = collections_of(50), large = collections_of(500);
  // clang-format off
  for (const char* shape : {
      "HSET h @ x", "HSETNX h # x", "HSETNX h @ x", "HDEL h @", "HDEL h absent", "HINCRBY h @ 1",
      "HINCRBYFLOAT h @ 1", "RPUSH l @", "LPUSH l @", "LPOP l", "RPOP l 2", "LMPOP 1 l LEFT", "LSET l # x",
      "LINSERT l AFTER @ x", "LREM l 1 @", "LTRIM l 1 -1", "LRANGE l 0 1", "RPOPLPUSH l l", "RPOPLPUSH l other",
      "SADD s #", "SADD s @", "SREM s @", "SPOP s", "SMOVE s other @", "ZADD z # #", "ZINCRBY z 1 @", "ZREM z @",
      "ZPOPMIN z", "ZPOPMAX z", "ZRANK z @", "ZCOUNT z -inf inf", "ZRANGE z 0 1", "ZREVRANGE z 0 1",
      "ZRANGEBYSCORE z # inf LIMIT 0 1", "ZRANGEBYLEX z - (a", "ZREMRANGEBYSCORE z -inf #",
      "ZREMRANGEBYRANK z 0 0", "EXPIRE z 100"}) {
    // clang-format on
    // A list allocates a block now and then.
    EXPECT_LE(allocations_of(large, shape), allocations_of(usual, shape) + 4) << shape;
  }
}

}  // namespace
}  // namespace redis
