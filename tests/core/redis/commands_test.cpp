// The replies and writes of commands and scripts, on keys in memory.
#include "core/redis/commands/commands.hpp"

#include <gtest/gtest.h>

#include "tests/core/redis/memory_keys.hpp"

namespace redis {
namespace {

const Reply kYes{std::int64_t{1}}, kNo{std::int64_t{0}}, kNone{Nil{}};
Reply number(std::int64_t value) {
  return {value};
}

TEST(RedisCommands, AcquireALockAndReleaseOnlyTheirOwn) {
  MemoryKeys keys;
  const std::string release =
      "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";
  EXPECT_EQ(keys({"SET", "lock", "me", "NX", "PX", "5000"}), ok());
  EXPECT_EQ(keys({"set", "lock", "you", "px", "5000", "nx"}), kNone);
  EXPECT_EQ(keys({"PTTL", "lock"}), number(5'000));
  EXPECT_EQ(keys({"LOCKD.TOKEN", "lock"}), number(1));
  EXPECT_TRUE(fails(keys.eval("redis.call('set', 'a', 'b') return redis.call('lockd.token', 'a')"),
                    "assigned when the script commits"));
  keys({"DEL", "a"});
  EXPECT_EQ(keys.eval(release, {"lock"}, {"you"}), kNo);
  EXPECT_EQ(keys.eval(release, {"lock"}, {"me"}), kYes);
  EXPECT_TRUE(keys.all.empty());
}

TEST(RedisCommands, RoundOnlyFractionsOfAMillisecondUpInATimeout) {
  const auto timeout = [](const std::string& seconds) {
    return timeout_of(*find_command("BLPOP"), {"BLPOP", "queue", seconds}).value().count();
  };
  for (int ms = 0; ms < 1'000; ++ms) EXPECT_EQ(timeout("0." + std::to_string(1'000 + ms).substr(1)), ms);
  EXPECT_EQ(timeout("0.2530001"), 254);
  EXPECT_EQ(timeout("1e-400"), 1);
}

TEST(RedisCommands, SetWithEveryOption) {
  MemoryKeys keys;
  EXPECT_EQ(keys({"SET", "a", "1", "XX"}), kNone);
  EXPECT_EQ(keys({"SET", "a", "1", "EX", "10"}), ok());
  EXPECT_EQ(keys({"SET", "a", "2", "KEEPTTL", "GET"}), Reply{"1"});
  EXPECT_EQ(keys({"TTL", "a"}), number(10));
  EXPECT_EQ(keys({"SET", "a", "3", "PXAT", "1003000"}), ok());
  EXPECT_EQ(keys({"PTTL", "a"}), number(3'000));
  EXPECT_EQ(keys({"SET", "a", "4"}), ok());
  EXPECT_EQ(keys({"TTL", "a"}), number(-1));
  for (const auto& invalid : {Arguments{"NX", "XX"}, Arguments{"EX"}, Arguments{"EX", "1", "PX", "1"},
                              Arguments{"KEEPTTL", "EX", "1"}}) {
    Arguments args{"SET", "a", "5"};
    args.insert(args.end(), invalid.begin(), invalid.end());
    EXPECT_EQ(keys(args), syntax_error()) << invalid.front();
  }
  EXPECT_TRUE(fails(keys({"SET", "a", "5", "EX", "0"}), "invalid expire time in 'set' command"));
  EXPECT_EQ(keys({"GET", "a"}), Reply{"4"});
}

TEST(RedisCommands, IncrementOnlyNumbers) {
  MemoryKeys keys;
  EXPECT_EQ(keys({"INCR", "n"}), kYes);
  EXPECT_EQ(keys({"DECRBY", "n", "5"}), number(-4));
  keys({"SET", "n", "9223372036854775807"});
  EXPECT_TRUE(fails(keys({"INCR", "n"}), "overflow"));
  EXPECT_EQ(keys({"INCRBY", "n", "x"}), not_an_integer());
  keys({"HSET", "h", "f", "1"});
  EXPECT_EQ(keys({"INCR", "h"}), wrong_type());
  EXPECT_EQ(keys({"GET", "h"}), wrong_type());
  EXPECT_EQ(keys({"HINCRBY", "h", "f", "2"}), number(3));
}

TEST(RedisCommands, KeepCollectionsUntilTheyAreEmpty) {
  MemoryKeys keys;
  EXPECT_EQ(keys({"RPUSH", "l", "a", "b", "a"}), number(3));
  EXPECT_EQ(keys({"LREM", "l", "-1", "a"}), kYes);
  EXPECT_EQ(keys({"LRANGE", "l", "0", "-1"}), texts({"a", "b"}));
  EXPECT_EQ(keys({"LPOP", "l", "5"}), texts({"a", "b"}));
  EXPECT_EQ(keys({"EXISTS", "l"}), kNo);
  EXPECT_EQ(keys({"SADD", "s", "x", "x"}), kYes);
  EXPECT_EQ(keys({"TYPE", "s"}), Reply{Status{"set"}});
  EXPECT_EQ(keys({"SREM", "s", "x"}), kYes);
  EXPECT_EQ(keys({"HSET", "h", "f", "1", "g", "2"}), number(2));
  EXPECT_EQ(keys({"HDEL", "h", "f", "g", "i"}), number(2));
  EXPECT_TRUE(keys.all.empty());
}

TEST(RedisCommands, RankByScoreAndThenByBytes) {
  MemoryKeys keys;
  EXPECT_EQ(keys({"ZADD", "z", "2", "b", "2", "a", "1.5", "c"}), number(3));
  EXPECT_EQ(keys({"ZADD", "z", "XX", "CH", "GT", "1", "a", "3", "b", "1", "new"}), kYes) << "b alone";
  EXPECT_EQ(keys({"ZRANGE", "z", "0", "-1"}), texts({"c", "a", "b"}));
  EXPECT_EQ(keys({"ZRANGE", "z", "+inf", "(1.5", "BYSCORE", "REV", "LIMIT", "1", "5"}), texts({"a"}));
  EXPECT_EQ(keys({"ZRANGEBYSCORE", "z", "(1.5", "2", "WITHSCORES"}), (Reply{Pairs{{{"a"}, {Double{2}}}}}));
  EXPECT_EQ(keys({"ZREVRANK", "z", "b"}), kNo);
  EXPECT_EQ(keys({"ZINCRBY", "z", "-4", "b"}), Reply{Double{-1}});
  EXPECT_EQ(keys({"ZPOPMIN", "z"}), (Reply{Array{{{"b"}, {Double{-1}}}}}));
  EXPECT_EQ(keys({"ZREMRANGEBYSCORE", "z", "-inf", "inf"}), number(2));
  EXPECT_TRUE(keys.all.empty());
  EXPECT_TRUE(fails(keys({"ZADD", "z", "nan", "a"}), "not a valid float"));
}

TEST(RedisCommands, MoveFromOneListToAnother) {
  MemoryKeys keys;
  keys({"RPUSH", "from", "a", "b", "c"});
  EXPECT_EQ(keys({"RPOPLPUSH", "from", "to"}), Reply{"c"});
  EXPECT_EQ(keys({"LMOVE", "from", "from", "LEFT", "RIGHT"}), Reply{"a"});
  EXPECT_EQ(keys({"LRANGE", "from", "0", "-1"}), texts({"b", "a"}));
  EXPECT_EQ(keys({"BLPOP", "none", "from", "0"}), texts({"from", "b"}));
  EXPECT_EQ(keys({"BLPOP", "none", "0"}), Reply{NilArray{}});
}

TEST(RedisCommands, ListKeysWithPendingChanges) {
  MemoryKeys keys;
  for (const auto* key : {"a:1", "a:2", "b:1", "__message__/news/0"}) keys({"SET", key, "x"});
  EXPECT_EQ(keys({"KEYS", "a:*"}), texts({"a:1", "a:2"}));
  EXPECT_EQ(keys({"DBSIZE"}), number(3));
  EXPECT_EQ(keys({"SCAN", "0", "MATCH", "*:1", "COUNT", "1"}),
            (Reply{Array{{{"0"}, texts({"a:1", "b:1"})}}}));
  EXPECT_EQ(
      keys.eval("redis.call('del', 'a:1') redis.call('set', 'a:3', 'x') return redis.call('keys', 'a:*')"),
      texts({"a:2", "a:3"}));
}

TEST(RedisCommands, StoreStringsAsLockctlReadsThem) {
  for (const std::string text : {"plain", ""}) EXPECT_EQ(encode(text), text);
  const std::string odd("\0list\0zz", 8);
  EXPECT_EQ(decode(encode(odd)), Value(odd)) << "what looks like a list";
  EXPECT_EQ(decode(encode(Hash{{"a", "1"}})), Value(Hash{{"a", "1"}}));
  EXPECT_EQ(decode(encode(SortedSet{{"a", 0.1}})), Value(SortedSet{{"a", 0.1}}));
}

TEST(RedisCommands, LimitAReplyThatRepeatsAString) {
  MemoryKeys keys;
  keys({"HSET", "h", "f", std::string(50'000, 'x')});
  keys({"SADD", "s", std::string(50'000, 'x')});
  Arguments args{"HMGET", "h"};
  args.resize(1'000, "f");
  EXPECT_TRUE(fails(keys(args), "reply too large"));
  EXPECT_TRUE(fails(keys({"SRANDMEMBER", "s", "-1000"}), "reply too large"));
}

TEST(RedisCommands, RefuseWithTheMessagesOfRedis) {
  MemoryKeys keys;
  EXPECT_TRUE(fails(keys({"BITOP", "z", "1", "a"}),
                    "unknown command 'BITOP', with args beginning with: 'z' '1' 'a'"));
  EXPECT_TRUE(fails(keys({"GET"}), "wrong number of arguments for 'get' command"));
}

TEST(RedisScripts, ReplyAsRedisDoes) {
  MemoryKeys keys;
  EXPECT_EQ(keys.eval("return {1, 2.9, 'a', true, false}"),
            (Reply{Array{{{std::int64_t{1}}, {std::int64_t{2}}, {"a"}, {std::int64_t{1}}, {Nil{}}}}}));
  EXPECT_EQ(keys.eval("return redis.status_reply('FINE')"), Reply{Status{"FINE"}});
  EXPECT_TRUE(fails(keys.eval("return redis.call('nothing')"), "Unknown Redis command called from script"));
  EXPECT_EQ(keys.eval("return redis.pcall('nothing')['err'] ~= nil"), kYes);
  EXPECT_EQ(keys.eval("return redis.sha1hex('')"), Reply{"da39a3ee5e6b4b0d3255bfef95601890afd80709"});
  EXPECT_TRUE(fails(keys.eval("forgotten = 1"), "Attempt to modify"));
  EXPECT_TRUE(fails(keys.eval("return os.time()"), "nonexistent global variable 'os'"));
  EXPECT_TRUE(fails(keys.eval("return ("), "Error compiling script"));
}

TEST(RedisScripts, ReadMissingKeysEvenInsidePcall) {
  MemoryKeys keys;
  keys({"SET", "a", "b"});
  keys({"SET", "b", "7"});
  EXPECT_EQ(keys.eval("local ok, value = pcall(redis.call, 'get', redis.call('get', 'a')) return value"),
            Reply{"7"});
}

TEST(RedisScripts, DiscardTheWritesOfARestartedRun) {
  MemoryKeys keys;
  keys({"SET", "b", "1"});
  EXPECT_EQ(keys.eval("redis.call('incr', KEYS[1]) return redis.call('get', 'b')", {"n"}), Reply{"1"});
  EXPECT_EQ(keys({"GET", "n"}), Reply{"1"});
}

// `./dev redis beside` compares these and many more with a real Redis.
TEST(RedisScripts, HaveTheLibrariesOfRedis) {
  MemoryKeys keys;
  EXPECT_EQ(keys.eval("return cjson.encode({1, {a = cjson.decode('[\"x/y\", null]')}})"),
            Reply{R"([1,{"a":["x\/y",null]}])"});
  EXPECT_EQ(keys.eval("return cmsgpack.unpack(cmsgpack.pack({1, {b = -70000}}))[2].b"), number(-70'000));
  EXPECT_EQ(keys.eval("return {struct.unpack('>I2Lc0', struct.pack('>I2Lc0', 7, 4, 'four'))}"),
            (Reply{Array{{number(7), {"four"}, number(15)}}}));
  EXPECT_EQ(keys.eval("return bit.band(0xff, bit.rshift(-1, 4), 12)"), number(12));
  EXPECT_TRUE(
      fails(keys.eval("local t = {} for i = 1, 60 do t = {t, t} end return cjson.encode(t)"), "too long"));
  EXPECT_TRUE(fails(keys.eval("return cjson.decode(string.rep('[', 5000))"), "too many nested"));
  EXPECT_TRUE(fails(keys.eval("return cmsgpack.unpack(string.rep('\\145', 5000))"), "nested too deeply"));
  EXPECT_TRUE(fails(keys.eval("return struct.unpack('c4294967296', 'x')"), "overflow"));
}

TEST(RedisScripts, PassAnyBytesThroughCjson) {
  EXPECT_EQ(MemoryKeys().eval("return cjson.decode(cjson.encode(ARGV[1]))", {}, {"\xff\xc3"}),
            Reply{"\xff\xc3"});
}

TEST(RedisScripts, ConvertAnyNumberToBits) {
  MemoryKeys keys;
  EXPECT_EQ(keys.eval("return {bit.tobit(2^52 + 7), bit.bor(-2^51 - 7, '0'), bit.tobit(1 / 0)}"),
            (Reply{Array{{number(7), number(-7), number(0)}}}));
  EXPECT_EQ(keys.eval("return {bit.tohex(255, -2^31), bit.tohex(255, 2^31), bit.tohex(255, nil)}"),
            texts({"000000FF", "000000FF", "000000ff"}));
  EXPECT_TRUE(fails(keys.eval("return bit.band(1, {})"), "user_script:1: bad argument #2 to 'band'"));
}

TEST(RedisScripts, StopASingleSlowInstruction) {
  MemoryKeys keys;
  for (const auto* source :
       {"return unpack({1}, -2^31, 0)", "return unpack({}, 0, 2147483647)", "return unpack({}, 1, 1e300)",
        "table.insert({}, -2e7, 1)", "return string.find(('a'):rep(6e5), ('a'):rep(3e5) .. 'b', 1, true)",
        "return string.find(('('):rep(6e4), '%b()')", "local s = ('a'):rep(3e6) while true do s:upper() end",
        "local t = ('x'):rep(1e6) local all = {} for i = 1, 20 do all[i] = t end return all"}) {
    const auto begun = ProcessCpuClock().thread_time();
    EXPECT_TRUE(keys.eval(source).is_failure()) << source;
    EXPECT_LT(ProcessCpuClock().thread_time() - begun, std::chrono::seconds(2)) << source;
  }
  EXPECT_EQ(keys.eval("return {unpack({1, 2, 3}, 2)}"), (Reply{Array{{number(2), number(3)}}}));
  EXPECT_EQ(keys.eval("return #string.rep('', 1e9)"), kNo);
  EXPECT_EQ(keys.eval("redis.call('set', 'us', 1734567890123456) return redis.call('incr', 'us')"),
            number(1'734'567'890'123'457));
}

TEST(RedisScripts, StopAtTheirLimits) {
  MemoryKeys keys;
  EXPECT_TRUE(fails(keys.eval("while true do end"), "took too long"));
  EXPECT_TRUE(fails(keys.eval("while true do pcall(function() while true do end end) end"), "took too long"));
  EXPECT_TRUE(fails(keys.eval("return string.rep(string.rep('x', 1e5), 1e3)"), "memory"));
  EXPECT_TRUE(
      fails(keys.eval("return string.find(string.rep('a', 5e5), string.rep('a?', 5e5))"), "too long"));
  EXPECT_TRUE(fails(keys.eval("return string.find(string.rep('a', 3e4), '.-.-.-b')"), "too long"));
  EXPECT_EQ(keys.eval("return {string.find('aXb', 'X'), string.gsub('a.b', '%.', '-'), string.find('a.b', "
                      "'.', 1, true)}"),
            (Reply{Array{{{std::int64_t{2}}, {"a-b"}, {std::int64_t{2}}, {std::int64_t{2}}}}}));
  EXPECT_TRUE(fails(keys.eval("return coroutine.create"), "nonexistent global variable 'coroutine'"));
  EXPECT_TRUE(fails(keys.eval("local t = {} for i = 1, 1000 do t[i] = t end return t"), "too "));
  EXPECT_TRUE(
      fails(keys.eval("for i = 1, 1000 do redis.call('publish', 'a', 'b') end"), "transaction too large"));
  EXPECT_TRUE(fails(
      keys.eval(
          "redis.call('set', 'a', 'x') while true do redis.call('append', 'a', redis.call('get', 'a')) end"),
      "transaction too large"));
  EXPECT_EQ(keys.eval("return 1"), kYes) << "the next one runs";
}

}  // namespace
}  // namespace redis
