// A real server, and scripts that write before they reach a limit.
#include <csignal>
#include <ctime>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/time.h>

#include "core/redis/lua/script.hpp"
#include "net/redis/backend.hpp"
#include "tests/net/http/fixture.hpp"

namespace script_limits_test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class RedisLimits : public testing::Test {
 protected:
  // Returns the first line of the reply.
  std::string call(const redis::Arguments& args) {
    std::string command;
    redis::write(redis::texts(args), 2, command);
    wire_.send(command);
    return next_line();
  }
  std::string next_line() {
    const auto line = wire_.read_until("\r\n");
    return line.substr(0, line.find('\r'));
  }
  std::string write_then(const std::string& source) {
    return call({"EVAL", "redis.call('set', KEYS[1], 1) " + source, "1", key});
  }
  bool was_written() { return call({"DEL", key}) != ":0"; }

  const std::string key = http_test::fresh_name();

 private:
  http_test::Wire wire_{http_test::server().redis_port()};
};

struct Excess {
  const char* source;
  const char* limit;
};

constexpr Excess kExcesses[] = {
    {"while true do end", "5000000 instructions"},
    {"('x'):rep(1e5):rep(1e3)", "16777216 bytes"},
    {"for i = 1, 300 do redis.pcall('publish', 'a', 'b') end", "256 keys"},
    {"redis.pcall('setrange', KEYS[1], 1e6, 'x')", "510 KiB"},
    {"redis.pcall('publish', ('a'):rep(2000), 'x')", "1024 bytes"},
    {"redis.pcall('keys', ('a'):rep(2000))", "1024 bytes"},
    {"redis.pcall('scan', 0, 'match', ('a'):rep(2000))", "1024 bytes"},
    {"redis.call('sadd', 'set', 'a') redis.pcall('srandmember', 'set', -1e6)", "8388608 bytes"},
    {"local s = ('x'):rep(1e3):rep(3e3) redis.pcall('exists', s, s, s)", "8388608 bytes"},
    {"local s = ('x'):rep(1e3):rep(3e3) cmsgpack.pack({s, s, s})", "4194304 bytes"},
    {"local s = ('x'):rep(1e3):rep(3e3) struct.pack('sss', s, s, s)", "4194304 bytes"},
    {"cmsgpack.unpack(('\\145'):rep(2000))", "1000 levels"},
    {"('a'):find(('a'):rep(201))", "200 bytes"},
    {"('a'):rep(3e4):find('.-.-.-b')", "matching steps"},
    {"('a'):rep(4400):find('[' .. ('b'):rep(190) .. 'a]*c')", "matching steps"},
    {"('a'):rep(2e4):gsub('', ('%0'):rep(1e4))", "matching steps"},
    {"table.insert({}, -2e6, 1)", "1048576"},
};

testing::Matcher<std::string> names_limit(const std::string& limit) {
#ifdef __OPTIMIZE__
  return HasSubstr(limit);
#else
  // An unoptimised build on a slow machine can reach the limit of CPU time first.
  return testing::AnyOf(HasSubstr(limit), HasSubstr("ms of CPU time"));
#endif
}

TEST_F(RedisLimits, WriteNothingHoweverTheScriptTriesToCatchThem) {
  for (const auto& [source, limit] : kExcesses) {
    const std::string function =
        std::string("function() ") + (source[0] == '(' ? "return " : "") + source + " end";
    for (const char* call : {"f()", "pcall(f)", "xpcall(f, function() return 1 end)"}) {
      SCOPED_TRACE(function + " " + call);
      const auto reply = write_then("local f = " + function + " " + call + " return 1");
      EXPECT_THAT(reply, names_limit(limit));
      EXPECT_FALSE(was_written());
    }
  }
}

TEST_F(RedisLimits, WriteNothingIfTheReplyIsTooLarge) {
  for (const auto& [source, limit] :
       {Excess{"local t = {} t[1] = t return t", "16 levels"},
        Excess{"local t = {} for i = 1, 100001 do t[i] = i end return t", "100000 elements"},
        Excess{"local s = ('x'):rep(1e3):rep(3e3) return {s, s, s}", "8388608 bytes"},
        Excess{"local e = {err = ('x'):rep(1e3):rep(3e3)} return {e, e, e}", "8388608 bytes"}}) {
    ASSERT_THAT(write_then(source), names_limit(limit));
    EXPECT_FALSE(was_written()) << source;
  }
}

// Each of these runs for minutes or for ever unless it is stopped.
TEST_F(RedisLimits, StopWhatRunsFewInstructions) {
  for (const char* source :
       {"local function spin() while true do end end xpcall(spin, spin)",
        "local s, t = ('a'):rep(1e3):rep(2e3), {} for i = 1, 1e5 do t[i] = s end table.sort(t)"}) {
    EXPECT_THAT(write_then(source), HasSubstr("took too long"));
    EXPECT_FALSE(was_written()) << source;
  }
}

// The compiler allocates nothing while it works through this chain, in quadratic time.
TEST_F(RedisLimits, StopTheCompiler) {
  std::string source = "local a ";
  for (int i = 0; i < 66'000; ++i) source += "x=x ";
  source += "return a";
  for (int i = 0; i < 42'000; ++i) source += " or a";
  EXPECT_THAT(call({"SCRIPT", "LOAD", source}), HasSubstr("took too long"));
  EXPECT_THAT(write_then(source), HasSubstr("took too long"));
}

TEST_F(RedisLimits, LeaveEarlierWritesAfterAnErrorThatRedisHasToo) {
  for (const char* source :
       {"error('mine')", "redis.call('lpush', KEYS[1], 'x')", "unpack({}, 1, 9000)",
        "cjson.decode(('['):rep(2000))", "redis.call('expire', KEYS[1], '9223372036854775807')"}) {
    EXPECT_THAT(write_then(source), StartsWith("-")) << source;
    EXPECT_TRUE(was_written()) << source;
    EXPECT_EQ(write_then(std::string("pcall(function() ") + source + " end) return 1"), ":1");
    EXPECT_TRUE(was_written()) << source;
  }
}

TEST_F(RedisLimits, AllowWhatRedisAllowsOfTables) {
  EXPECT_EQ(write_then("return select('#', unpack({}, 1, 7500))"), ":7500");
  EXPECT_EQ(write_then("local t = {} table.insert(t, 5, 7) return t[5]"), ":7");
  EXPECT_EQ(write_then("local t = {3, 1, 2} table.sort(t) return table.remove(t, 1) * 10 + table.remove(t)"),
            ":13");
}

TEST_F(RedisLimits, LetCjsonReadAnyNumber) {
  EXPECT_EQ(write_then("return cjson.decode('0.00000000000001e-2147483639')"), ":0");
  EXPECT_EQ(write_then("local t = cjson.decode('[-12, 1.5E+2, 25e-1]') return t[1] + t[2] + 2 * t[3]"),
            ":143");
}

TEST_F(RedisLimits, DiscardAWholeMulti) {
  for (const auto& last : {redis::Arguments{"EVAL", "while true do end", "0"},
                           redis::Arguments{"SETRANGE", key, "1000000", "x"}}) {
    call({"MULTI"});
    call({"SET", key, "1"});
    call(last);
    ASSERT_THAT(call({"EXEC"}), StartsWith("-"));
    EXPECT_FALSE(was_written());
  }
}

TEST_F(RedisLimits, AreNotReachedBecauseOfAnOutdatedValue) {
  call({"SET", key, "old"});
  ASSERT_EQ(http_test::server().call("PUT", "/v1/keys/" + key, R"({"value": "new"})").status, 200u);
  EXPECT_EQ(
      call({"EVAL", "if redis.call('get', KEYS[1]) == 'old' then while true do end end return 1", "1", key}),
      ":1");
}

volatile std::sig_atomic_t has_paused = 0;

void pause_thread(int) {
  const timespec longer_than_the_limit{0, 300'000'000};
  ::nanosleep(&longer_than_the_limit, nullptr);
  has_paused = 1;
}

TEST(RedisScriptTime, DoesNotPassWhileTheProcessIsPaused) {
  net::redis::ThreadCpuClock clock;
  redis::ScriptEngine engine(clock);
  redis::TransactionBuffer buffer;
  const auto previous = std::signal(SIGVTALRM, pause_thread);
  // This timer counts processor time, nearly all of which the script uses.
  const itimerval once{.it_interval = {}, .it_value = {0, 5'000}};
  ASSERT_EQ(::setitimer(ITIMER_VIRTUAL, &once, nullptr), 0);
  while (has_paused == 0) EXPECT_FALSE(engine.run("for i = 1, 1e6 do end", {}, {}, buffer, {}).is_failure());
  std::signal(SIGVTALRM, previous);
}

}  // namespace
}  // namespace script_limits_test
