// The environment of scripts. The tables hold the RESP3 replies of Redis 7.0.15.
#include <gtest/gtest.h>

#include "tests/core/redis/memory_keys.hpp"

namespace redis::scripts_test {
namespace {

// Ignores the position that follows an error.
void expect_replies(const char* command,
                    std::initializer_list<std::pair<const char*, const char*>> examples) {
  for (const auto& [source, expected] : examples) {
    const auto reply = wire_text(MemoryKeys()({command, source, "0"}), 3);
    EXPECT_EQ(reply.substr(0, reply.find(" script: ")), expected) << source;
  }
}

TEST(RedisScripts, CheckTheirShebang) {
  expect_replies("EVAL",
                 {
                     {"#!lua\nreturn 1", ":1"},
                     {"#!lua flags=\nreturn 1", ":1"},
                     {"#!lua", "-ERR Invalid script shebang"},
                     {"#!js\nreturn 1", "-ERR Unexpected engine in script shebang: #!js"},
                     {"#!lua 'a\nreturn 1", "-ERR Invalid engine in script shebang"},
                     {"#!lua a=b\nreturn 1", "-ERR Unknown lua shebang option: a=b"},
                     {"#!lua flags=allow-oom,zz\nreturn 1", "-ERR Unexpected flag in script shebang: zz"},
                     {"#!lua flags=allow-stale,no-writes\nredis.call('set', 'k', 1)",
                      "-ERR Write commands are not allowed from read-only scripts."},
                 });
}

TEST(RedisScripts, RefuseEveryWriteCommandWhenReadOnly) {
  expect_replies(
      "EVAL_RO",
      {
          {"redis.call('del', 'none')", "-ERR Write commands are not allowed from read-only scripts."},
          {"redis.call('publish', 'a', 'b')", "-ERR Write commands are not allowed from read-only scripts."},
          {"redis.pcall('set', 'k', 1) return redis.call('exists', 'k')", ":0"},
          {"#!lua\nreturn 1", "-ERR Can not execute a script with write flag using *_ro command."},
          {"#!lua flags=no-writes\nreturn 1", ":1"},
      });
}

TEST(RedisScripts, ConvertEveryTypeOfReply) {
  expect_replies(
      "EVAL",
      {
          {"return {double = 1.5}", ",1.5"},
          {"return {map = {a = {set = {b = 1}}}}", "%1 $1 a ~1 $1 b"},
          {"return {big_number = '12'}", "(12"},
          {"return {verbatim_string = {format = 'txt', string = 'x'}}", "=5 txt:x"},
          {"return {err = 1}", "*0"},
          {"return 2^62", ":4611686018427387904"},
          {"redis.setresp(3) return {true, false}", "*2 #t #f"},
          {"redis.setresp(3) return redis.call('get', 'k') == nil", "#t"},
          {"redis.setresp(3) redis.call('hset', 'h', 'f', 1) return redis.call('hgetall', 'h').map.f",
           "$1 1"},
          {"redis.setresp(3) redis.call('sadd', 'e', 'a') return redis.call('smembers', 'e').set.a", "#t"},
          {"redis.setresp(3) redis.call('zadd', 'z', 2, 'a') return redis.call('zpopmin', 'z', 1)",
           "*1 *2 $1 a ,2"},
      });
}

TEST(RedisScripts, ReportErrorsAsRedisDoes) {
  expect_replies(
      "EVAL", {
                  {"error('mine')", "-ERR user_script:1: mine"},
                  {"error()", "-ERR nil"},
                  {"redis.call()", "-ERR Please specify at least one argument for this redis lib call"},
                  {"redis.call('get')", "-ERR Wrong number of args calling Redis command from script"},
                  {"redis.call('multi')", "-ERR This Redis command is not allowed from script"},
                  {"return select(2, pcall(redis.call, 'incrby', 'k', 'x'))",
                   "$43 ERR value is not an integer or out of range"},
                  {"return redis.error_reply('one')", "-ERR one"},
                  {"return redis.status_reply()", "-ERR wrong number or type of arguments"},
                  {"redis.sha1hex()", "-ERR wrong number of arguments"},
                  {"redis.log(1)", "-ERR redis.log() requires two arguments or more."},
                  {"redis.setresp(4)", "-ERR RESP version must be 2 or 3."},
                  {"math.random(0)", "-ERR user_script:1: bad argument #1 to 'random' (interval is empty)"},
              });
}

TEST(RedisScripts, CannotChangeGlobalsOrLibraries) {
  expect_replies(
      "EVAL", {
                  {"redis = 1", "-ERR user_script:1: Attempt to modify a readonly table"},
                  {"redis.call = 1", "-ERR user_script:1: Attempt to modify a readonly table"},
                  {"cjson.encode = 1", "-ERR user_script:1: Attempt to modify a readonly table"},
                  {"setmetatable(_G, {})", "-ERR Attempt to modify a readonly table"},
                  {"rawset(_G, 'x', 1)", "-ERR Attempt to modify a readonly table"},
                  {"getmetatable(_G).__index = {}", "-ERR user_script:1: Attempt to modify a readonly table"},
                  {"return type(rawget(_G, 'cjson'))", "$5 table"},
                  {"for name in pairs(struct) do return 1 end", ":1"},
              });
}

TEST(RedisScripts, HaveTheRestOfTheApiOfRedis) {
  expect_replies(
      "EVAL", {
                  {"math.randomseed(7) return {math.random(1e6), math.random(-9, 9)}", "*2 :266445 :3"},
                  {"return redis.REPL_ALL", ":3"},
                  {"return redis.call('blmpop', 0, 1, 'none', 'left')", "_"},
                  {"return loadstring('return 1')()", ":1"},
                  {"return type(loadstring(string.dump(function() end)))", "$3 nil"},
                  {"local t = {} for i = 1, 7999 do t[i] = 1 end return redis.call('rpush', 'l', unpack(t))",
                   ":7999"},
                  {"return {cmsgpack.unpack_one('\\1\\2', 0)}", "*2 :1 :1"},
                  {"return {cmsgpack.unpack_limit('\\1\\2', 5, 1)}", "*2 :-1 :2"},
                  {"cjson.encode_max_depth(1) return (pcall(cjson.encode, {{}}))", "_"},
                  {"cjson.decode_max_depth(1) return (pcall(cjson.decode, '[[]]'))", "_"},
                  {"cjson.encode_invalid_numbers('null') return cjson.encode(1 / 0)", "$4 null"},
                  {"cjson.encode_number_precision(2) return cjson.encode(1 / 3)", "$4 0.33"},
                  {"cjson.encode_sparse_array(true) return cjson.encode({[99] = 1})", "$8 {\"99\":1}"},
              });
}

TEST(RedisScripts, NameTheDigestAndTheLineOfAnError) {
  const std::string source = "#!lua\n\nredis.call('incrby', 'k', 'x')";
  EXPECT_EQ(MemoryKeys().eval(source), error("value is not an integer or out of range script: " +
                                             digest_of_script(source) + ", on @user_script:3."));
}

TEST(RedisScripts, StartWithTheDefaultSettings) {
  MemoryKeys keys;
  EXPECT_EQ(keys.eval("redis.setresp(3) cjson.encode_number_precision(1)"), Reply{Nil{}});
  EXPECT_EQ(wire_text(keys.eval("return {cjson.encode(0.25), true}"), 3), "*2 $4 0.25 :1");
}

TEST(RedisScripts, LimitAMapThatContainsItself) {
  EXPECT_TRUE(fails(MemoryKeys().eval("local t = {map = {}} t.map[1] = t return t"), "nested too deeply"));
}

TEST(RedisScripts, CountTheSubscribersOfAMessage) {
  struct Silent : Subscriber {
    void on_message(const Topic&, const Message&) override {}
    void on_gap(const Reply&) override {}
  } subscriber;
  MemoryKeys keys;
  keys.subscribers.add({}, {.name = "news"}, 1, subscriber);
  EXPECT_EQ(wire_text(keys.eval("return redis.call('publish', 'news', 'x')")), ":0");
  keys.subscribers.confirm({.name = "news"});
  EXPECT_EQ(wire_text(keys.eval("return redis.call('publish', 'news', 'x')")), ":1");
}

TEST(RedisScriptDigests, MayBeInUpperCase) {
  MemoryKeys keys;
  keys.eval("return 7");
  const auto digest = to_upper(digest_of_script("return 7"));
  EXPECT_EQ(wire_text(keys({"EVALSHA", digest, "0"})), ":7");
  EXPECT_EQ(wire_text(keys({"SCRIPT", "EXISTS", digest})), "*1 :1");
}

TEST(RedisScriptDigests, AnUnknownOneIsQueuedAndFailsWhenItRuns) {
  MemoryKeys keys;
  const Arguments unknown{"EVALSHA", std::string(40, 'f'), "0"};
  EXPECT_EQ(keys.check(unknown), std::nullopt);
  EXPECT_EQ(keys.exec({unknown, {"SET", "k", "v"}}),
            (std::vector{Reply{Failure{"NOSCRIPT No matching script. Please use EVAL."}}, ok()}));
}

TEST(RedisScriptDigests, AScriptThatDoesNotCompileHasNone) {
  MemoryKeys keys;
  EXPECT_TRUE(keys.eval("return (").is_failure());
  EXPECT_EQ(wire_text(keys({"SCRIPT", "EXISTS", digest_of_script("return (")})), "*1 :0");
}

}  // namespace
}  // namespace redis::scripts_test
