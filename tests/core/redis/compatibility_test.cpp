// Data commands with wrong and rare arguments, their keyspace events, and their random choices. The tables
// hold what Redis 7.0.15 does. `./dev redis beside` compares many more commands with a running Redis.
#include <gtest/gtest.h>
#include <set>

#include "tests/core/redis/memory_keys.hpp"

namespace redis::compatibility_test {
namespace {

struct Example {
  const char* command;
  const char* expected;
};

constexpr const char* kNotAnInteger = "-ERR value is not an integer or out of range";
constexpr const char* kSyntaxError = "-ERR syntax error";

struct SampleKeys : MemoryKeys {
  SampleKeys() {
    for (const char* command : {"SET s 10", "SET padded 007", "SET ttl v EX 100", "HSET h f 1", "RPUSH l a b",
                                "SADD e a", "SADD twin a", "ZADD z 0 a 2 b"})
      line(command);
    written.clear();
  }
};

TEST(RedisArguments, ARefusedCommandHasTheErrorOfRedisAndWritesNothing) {
  constexpr Example kExamples[] = {
      {"INCR padded", kNotAnInteger},
      {"INCRBY s 007", kNotAnInteger},
      {"INCRBY s -0", kNotAnInteger},
      {"LPOP l 1 1", "-ERR wrong number of arguments for 'lpop' command"},
      {"PING a b", "-ERR wrong number of arguments for 'ping' command"},
      {"EXPIRE s 100 NX LT", "-ERR NX and XX, GT or LT options at the same time are not compatible"},
      {"EXPIRE s 100 GT LT", "-ERR GT and LT options at the same time are not compatible"},
      {"EXPIRE none 100 ZZ", "-ERR Unsupported option ZZ"},
      {"EXPIRE s x ZZ", "-ERR Unsupported option ZZ"},
      {"EXPIRE s 9223372036854776", "-ERR invalid expire time in 'expire' command"},
      {"PEXPIRE s 9223372036854775807", "-ERR invalid expire time in 'pexpire' command"},
      {"SET s v EX x NX XX", kSyntaxError},
      {"SET s v PX 9223372036854775807", "-ERR invalid expire time in 'set' command"},
      {"GETEX none ZZ", kSyntaxError},
      {"GETEX h EX 1 PERSIST", kSyntaxError},
      {"SETRANGE s 536870912 x", "-ERR string exceeds maximum allowed size (proto-max-bulk-len)"},
      {"INCRBYFLOAT s inf", "-ERR increment would produce NaN or Infinity"},
      {"HINCRBYFLOAT s f x", "-ERR value is not a valid float"},
      {"HINCRBYFLOAT h f inf", "-ERR value is NaN or Infinity"},
      {"LSET none x v", "-ERR no such key"},
      {"LMPOP 9 l LEFT", kSyntaxError},
      {"LMPOP 1 l LEFT COUNT 0 ZZ", "-ERR count should be greater than 0"},
      {"BLPOP l x", "-ERR timeout is not a float or out of range"},
      {"BRPOPLPUSH l l -1", "-ERR timeout is negative"},
      {"BLMOVE l l LEFT LEFT x", "-ERR timeout is not a float or out of range"},
      {"BLMPOP x 1 l LEFT", "-ERR timeout is not a float or out of range"},
      {"BZPOPMIN z -1", "-ERR timeout is negative"},
      {"SRANDMEMBER e x", kNotAnInteger},
      {"SRANDMEMBER e -9223372036854775808",
       "-ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807"},
      {"ZRANGE z 0 1 REV REV", kSyntaxError},
      {"ZRANGE s x 1", kNotAnInteger},
      {"ZCOUNT s x 1", "-ERR min or max is not a float"},
      {"ZREMRANGEBYLEX s x +", "-ERR min or max not valid string range item"},
      {"ZUNION x z", kNotAnInteger},
      {"ZUNION 0 z", "-ERR at least 1 input key is needed for 'zunion' command"},
      {"ZUNION 2 z", kSyntaxError},
      {"ZUNION 1 s ZZ", "-WRONGTYPE Operation against a key holding the wrong kind of value"},
      {"SCAN x", "-ERR invalid cursor"},
      {"SCAN 0 COUNT 0", kSyntaxError},
      {"SCAN 0 COUNT x", kNotAnInteger},
      {"HSCAN s x", "-ERR invalid cursor"},
      {"SSCAN e 0 TYPE set", kSyntaxError},
      {"COPY s k DB x", kNotAnInteger},
      {"COPY s k DB 9999999999", "-ERR value is out of range, value must between -2147483648 and 2147483647"},
      {"COPY s k DB 16", "-ERR DB index is out of range"},
      {"EVAL return x", kNotAnInteger},
      {"EVAL return -1", "-ERR Number of keys can't be negative"},
      {"EVAL return 1", "-ERR Number of keys can't be greater than number of args"},
      {"EVALSHA_RO a", "-ERR wrong number of arguments for 'evalsha_ro' command"},
      {"SCRIPT", "-ERR wrong number of arguments for 'script' command"},
      {"SCRIPT ZZ", "-ERR unknown subcommand 'ZZ'. Try SCRIPT HELP."},
      {"SCRIPT LOAD", "-ERR wrong number of arguments for 'script|load' command"},
      {"SCRIPT EXISTS", "-ERR wrong number of arguments for 'script|exists' command"},
      {"SCRIPT FLUSH ZZ", "-ERR SCRIPT FLUSH only support SYNC|ASYNC option"},
      {"SCRIPT KILL", "-NOTBUSY No scripts in execution right now."},
  };
  for (const auto& [command, expected] : kExamples) {
    SampleKeys keys;
    EXPECT_EQ(wire_text(keys.line(command)), expected) << command;
    EXPECT_EQ(keys.written, "") << command;
  }
}

TEST(RedisArguments, RareArgumentsAreAcceptedAsInRedis) {
  constexpr Example kExamples[] = {
      {"SET s v EX x EX 10", "+OK"},
      {"GETEX s EX 10 EX 20", "$2 10"},
      {"PEXPIREAT s 5000000000000", ":1"},
      {"PEXPIREAT s -9223372036854775808", ":1"},
      {"SET s v PXAT 9223372036854775807", "+OK"},
      {"INCRBYFLOAT s 0x10", "$2 26"},
      {"LREM l -9223372036854775808 a", ":1"},
      {"ZINCRBY z 0.1 new", "$19 0.10000000000000001"},
      {"ZCOUNT z ( 1e400", ":1"},
      {"ZUNION 2 z z AGGREGATE MIN AGGREGATE SUM WITHSCORES", "*4 $1 a $1 0 $1 b $1 4"},
      {"ZINTER 2 z z WEIGHTS 1 inf AGGREGATE MAX WITHSCORES", "*4 $1 a $1 0 $1 b $3 inf"},
      {"HSCAN none 0 ZZ", "*2 $1 0 *0"},
      {"SCAN 0 TYPE HASH", "*2 $1 0 *1 $1 h"},
      {"COPY s k DB 0 REPLACE", ":1"},
  };
  for (const auto& [command, expected] : kExamples)
    EXPECT_EQ(wire_text(SampleKeys().line(command)), expected) << command;
}

TEST(RedisArguments, AnExpiryInThePastErasesTheKeyAndADistantOneIsCapped) {
  SampleKeys keys;
  EXPECT_EQ(keys.line("SET s v PXAT 1"), ok());
  EXPECT_EQ(keys.written, "s: set expire expired");
  EXPECT_FALSE(keys.all.contains("s"));
  keys.line("PEXPIREAT h 9223372036854775807");
  EXPECT_EQ(keys.line("PTTL h"), Reply{std::int64_t{lock::kKeyTtlMax.count()}});
}

TEST(RedisArguments, AStoredZeroHasNoSignWithinATransactionEither) {
  const auto replies = MemoryKeys().exec({{"ZADD", "z", "-0", "m"}, {"ZSCORE", "z", "m"}});
  std::string written;
  write(replies.at(1), 2, written);
  EXPECT_EQ(written, "$1\r\n0\r\n");
}

TEST(RedisArguments, CopyAndScriptsReachAnotherDatabase) {
  MemoryKeys keys;
  keys.line("SET k v");
  keys.line("COPY k k DB 1");
  EXPECT_EQ(keys.written, "__db__/1/k: copy_to");
  keys.exec({{"EVAL", "redis.call('select', 1) redis.call('del', 'k')", "0"}, {"APPEND", "k", "w"}});
  EXPECT_EQ(keys.written, "__db__/1/k: del, k: append");
}

TEST(RedisArguments, ScanWithATypeFindsEveryKeyThatStaysWhileOthersAreErased) {
  MemoryKeys keys;
  std::multiset<std::string> lists, found;
  for (int i = 0; i < 400; ++i) {
    keys({"SET", "text" + std::to_string(i), "v"});
    keys({"RPUSH", *lists.insert("list" + std::to_string(i)), "v"});
  }
  std::string cursor = "0";
  int erased = 0;
  do {
    const auto reply = keys({"SCAN", cursor, "TYPE", "list"});
    ASSERT_FALSE(reply.is_failure()) << wire_text(reply);
    const auto& page = base::get<Array>(reply.value).items;
    cursor = base::get<std::string>(page[0].value);
    for (const auto& name : base::get<Array>(page[1].value).items)
      found.insert(base::get<std::string>(name.value));
    for (int i = 0; i < 20; ++i) keys({"DEL", "text" + std::to_string(erased++)});
  } while (cursor != "0");
  EXPECT_EQ(found, lists);
}

TEST(RedisArguments, ScanWithATypeSeesPendingChanges) {
  MemoryKeys keys;
  for (const char* line : {"RPUSH a x", "RPUSH b x", "SET c x"}) keys.line(line);
  EXPECT_EQ(wire_text(keys.line("SCAN 4711 TYPE list")), "*2 $1 0 *0");
  const auto replies =
      keys.exec({{"DBSIZE"}, {"SET", "a", "x"}, {"RPUSH", "d", "x"}, {"SCAN", "0", "TYPE", "list"}});
  EXPECT_EQ(wire_text(replies.back()), "*2 $1 0 *2 $1 b $1 d");
}

// A write aborts WATCH, so a command without events must not write.
TEST(RedisEvents, ACommandWritesTheKeysForWhichRedisSendsEvents) {
  constexpr Example kExamples[] = {
      {"SET s v", "s: set"},
      {"SET s v EX 9", "s: set expire"},
      {"SET s v KEEPTTL", "s: set"},
      {"SET s v NX", ""},
      {"SETNX k v", "k: set"},
      {"SETEX s 9 v", "s: set expire"},
      {"GETSET s v", "s: set"},
      {"GETDEL s", "s: del"},
      {"GETDEL none", ""},
      {"GETEX s EX 9", "s: expire"},
      {"GETEX s PXAT 1", "s: del"},
      {"GETEX s PERSIST", ""},
      {"GETEX ttl PERSIST", "ttl: persist"},
      {"MSET s 1 k 2", "s: set, k: set"},
      {"APPEND s x", "s: append"},
      {"DECR s", "s: incrby"},
      {"INCRBYFLOAT s 1", "s: incrbyfloat"},
      {"SETRANGE s 0 x", "s: setrange"},
      {"DEL s none h", "s: del, h: del"},
      {"EXPIRE s 9", "s: expire"},
      {"EXPIRE s 0", "s: del"},
      {"EXPIRE s 9 XX", ""},
      {"PERSIST ttl", "ttl: persist"},
      {"PERSIST s", ""},
      {"RENAME s k", "s: rename_from, k: rename_to"},
      {"RENAME s s", ""},
      {"COPY s k", "k: copy_to"},
      {"HSET h f 1", "h: hset"},
      {"HSETNX h f 1", ""},
      {"HSETNX h g 1", "h: hset"},
      {"HDEL h f", "h: hdel del"},
      {"HDEL h g", ""},
      {"HINCRBY h f 1", "h: hincrby"},
      {"HINCRBYFLOAT h f 1", "h: hincrbyfloat"},
      {"LPUSH l a", "l: lpush"},
      {"RPUSHX l a", "l: rpush"},
      {"LPOP l", "l: lpop"},
      {"RPOP l 2", "l: rpop del"},
      {"LPOP l 0", ""},
      {"BRPOP none l 0", "l: rpop"},
      {"LMPOP 1 l LEFT COUNT 9", "l: lpop del"},
      {"LREM l 0 a", "l: lrem"},
      {"LREM l 0 c", ""},
      {"LTRIM l 0 -1", "l: ltrim"},
      {"LTRIM l 1 0", "l: ltrim del"},
      {"LTRIM none 0 1", ""},
      {"LSET l 0 c", "l: lset"},
      {"LINSERT l AFTER a c", "l: linsert"},
      {"LMOVE l k RIGHT LEFT", "k: lpush, l: rpop"},
      {"LMOVE l l LEFT RIGHT", "l: rpush lpop"},
      {"SADD e a", ""},
      {"SADD e b", "e: sadd"},
      {"SREM e a", "e: srem del"},
      {"SPOP e", "e: spop del"},
      {"SPOP e 0", ""},
      {"SMOVE e k a", "e: srem del, k: sadd"},
      {"SMOVE e twin a", "e: srem del"},
      {"SUNIONSTORE k e", "k: sunionstore"},
      {"SINTERSTORE k e", "k: sinterstore"},
      {"SDIFFSTORE k e", "k: sdiffstore"},
      {"SDIFFSTORE s e e", "s: del"},
      {"SINTERSTORE k none", ""},
      {"ZADD z 0 a", ""},
      {"ZADD z 5 a", "z: zadd"},
      {"ZINCRBY z 1 a", "z: zincr"},
      {"ZREM z a b", "z: zrem del"},
      {"ZREMRANGEBYRANK z 0 0", "z: zremrangebyrank"},
      {"ZREMRANGEBYSCORE z 0 9", "z: zremrangebyscore del"},
      {"ZREMRANGEBYLEX z - +", "z: zremrangebylex del"},
      {"ZPOPMIN z", "z: zpopmin"},
      {"BZPOPMAX z 0", "z: zpopmax"},
      {"ZUNIONSTORE k 1 z", "k: zunionstore"},
      {"ZINTERSTORE k 1 z", "k: zinterstore"},
      {"ZINTERSTORE s 1 none", "s: del"},
  };
  for (const auto& [command, expected] : kExamples) {
    SampleKeys keys;
    EXPECT_FALSE(keys.line(command).is_failure()) << command;
    EXPECT_EQ(keys.written, expected) << command;
  }
}

std::size_t count_distinct(const std::vector<Reply>& replies) {
  std::set<std::string> distinct;
  for (const auto& reply : replies) distinct.insert(wire_text(reply));
  return distinct.size();
}

TEST(RedisRandom, DrawsDifferBetweenAndWithinTransactionsAndDependOnlyOnTheSeed) {
  for (const auto& command :
       {Arguments{"SRANDMEMBER", "e"}, Arguments{"EVAL", "return math.random(3)", "0"},
        Arguments{"EVAL", "local m = redis.call('spop', 'e') redis.call('sadd', 'e', m) return m", "0"}}) {
    SCOPED_TRACE(command[1]);
    MemoryKeys keys, twin;
    keys.line("SADD e a b c");
    twin.line("SADD e a b c");
    const std::vector<Arguments> batch(50, command);
    const auto together = keys.exec(batch);
    EXPECT_EQ(count_distinct(together), 3u);
    EXPECT_EQ(twin.exec(batch), together);
    std::vector<Reply> apart(50);
    for (auto& reply : apart) reply = keys(command);
    EXPECT_EQ(count_distinct(apart), 3u);
  }
}

TEST(RedisRandom, AScriptThatRestartsToReadAKeyDrawsTheSameNumbers) {
  EXPECT_EQ(MemoryKeys().eval("return redis.call('set', math.random(1e9), math.random())"), ok());
}

TEST(RedisRandom, APositiveCountDrawsDifferentMembers) {
  MemoryKeys keys;
  keys.line("SADD e a b c d e f");
  EXPECT_EQ(count_distinct(base::get<Array>(keys.line("SRANDMEMBER e 9").value).items), 6u);
  EXPECT_TRUE(wire_text(keys.line("SPOP e 5"), 3).starts_with("~5"));
  EXPECT_EQ(wire_text(keys.line("SCARD e")), ":1");
}

}  // namespace
}  // namespace redis::compatibility_test
