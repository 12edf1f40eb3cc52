// Scripts, and their libraries: cjson, cmsgpack, struct and bit.
#include "core/redis/lua/script.hpp"
#include "core/redis/lua/script_tables.hpp"
#include "core/redis/protocol/limits.hpp"
#include "net/redis/backend.hpp"
#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

using redis::Reply;
using redis::ScriptEngine;

// Only instructions and memory limit a script here, so that the result does not depend on the machine's
// speed.
constexpr redis::ScriptLimits kScriptLimits{.instructions = 100'000, .time = std::chrono::hours(1)};

// Every key is absent.
Reply run_script(ScriptEngine& engine, const std::string& source, const redis::Arguments& arguments) {
  constexpr int kReadsMax = 20;
  redis::TransactionBuffer keys;
  for (int reads = 0; reads < kReadsMax; ++reads) {
    const auto before = keys.saved();
    try {
      return engine.run(source, {"k"}, arguments, keys, {});
    } catch (const redis::LimitExceeded& exceeded) {
      return exceeded.reply;
    } catch (const redis::TransactionBuffer::Missing& missing) {
      keys.restore(before);
      missing.is_prefix ? keys.load(missing.key, redis::TransactionBuffer::Listing{})
                        : keys.load(missing.key, nullptr);
    }
  }
  return redis::error("too many keys");
}

// The script raises an error if the library refuses the input, and otherwise returns whether its property
// holds.
bool check_library(const char* script, const redis::Arguments& arguments) {
  static net::redis::ThreadCpuClock clock;
  static ScriptEngine engine(clock, kScriptLimits);
  const auto reply = run_script(engine, script, arguments);
  if (reply.is_failure()) return false;
  CHECK(reply == Reply{std::int64_t{1}});
  return true;
}

// The first encoding rounds numbers. Tables have no order, so only the lengths can be compared.
bool lua_cjson(std::string_view bytes) {
  return check_library(R"(
    local text = cjson.encode(cjson.decode(ARGV[1]))
    local ok, value = pcall(cjson.decode, text)
    return ok and #cjson.encode(value) == #text)",
                       {std::string(bytes)});
}

bool lua_cmsgpack(std::string_view bytes) {
  return check_library(R"(
    local text = cmsgpack.pack({cmsgpack.unpack(ARGV[1])})
    local ok, value = pcall(cmsgpack.unpack, text)
    return not ok or #cmsgpack.pack(value) <= #text)",
                       {std::string(bytes)});
}

// The first line is the format, and the last line is the data.
bool lua_struct(std::string_view bytes) {
  const auto lines = split(bytes, '\n');
  return check_library(R"(
    local is_fixed, size = pcall(struct.size, ARGV[1])
    local values = {struct.unpack(ARGV[1], ARGV[2])}
    local read = table.remove(values) - 1
    local ok, packed = pcall(struct.pack, ARGV[1], unpack(values))
    return read <= #ARGV[2] and (not is_fixed or (read == size and ok and #packed == size)))",
                       {lines.front(), lines.back()});
}

bool lua_bit(std::string_view bytes) {
  return check_library(R"(
    local a, b = ARGV[1], ARGV[2]
    local whole = bit.tobit(a)
    return bit.bxor(a, b, b) == whole and bit.ror(bit.rol(a, b), b) == whole and
      bit.bnot(bit.band(a, b)) == bit.bor(bit.bnot(a), bit.bnot(b)) and bit.bswap(bit.bswap(a)) == whole and
      bit.lshift(bit.rshift(a, b), b) == bit.lshift(bit.arshift(a, b), b) and #bit.tohex(a, b) <= 8)",
                       split(bytes, ' '));
}

// A script can change its engine, so each one gets its own.
bool lua_script(std::string_view bytes) {
  net::redis::ThreadCpuClock clock;
  ScriptEngine engine(clock, kScriptLimits);
  const auto reply = run_script(engine, std::string(bytes), {"7", "text"});
  std::string written;
  redis::write(reply, 3, written);
  return !reply.is_failure();
}

Inputs script_samples() {
  return {
      "#!lua\nredis.call('SET', KEYS[1], ARGV[1], 'PX', 100) return redis.pcall('HGETALL', 'h')",
      "return {1, 2.5, 'a', true, {ok = 'x'}, {err = 'y'}, {double = 1}, {map = {a = 1}}, {set = {b = 1}}}",
      "return {redis.sha1hex('a'), redis.status_reply('s'), redis.error_reply('e')}",
      "local t = {3, 1, 2} table.insert(t, 1, 4) table.remove(t, 2) table.sort(t) return table.concat(t, "
      "',', 1, 2)",
      "return {string.rep('ab', 3), string.gsub('a b', '(%w)%s*', '%1', 2), string.find('abc', '[b-c]+', 1)}",
      "for word in string.gmatch(ARGV[2], '%a-t') do return string.format('%5s %d', word, 3) end",
      "return {unpack({1, 2}, 1, 2), tonumber('z', 36), select(1, 2), pcall(error, {1}), xpcall(error, "
      "type)}",
      "local t = {1, [3] = 2, a = cjson.null} t.t = {t[1]} return {cjson.encode(t), cmsgpack.pack(t, -1)}",
      "return {struct.unpack('>I2c0', struct.pack('>I2c0 d', 1, 'a', 0.5), 1)}"};
}

Inputs cjson_samples() {
  return {R"({"a":[1,-2.5e3,true,null],"b\n\u00e9\ud83d\ude00":{"c":"d/"}})", "[[],{},0]", "\"text\""};
}

Inputs cmsgpack_samples() {
  using namespace std::string_literals;
  return {"\x82\xA1x\x93\x01\xFF\xC3\x02\xC0", "\xCA\x3F\x80\0\0\xCB\x3F\xF8\0\0\0\0\0\0\xCC\x80\xD1\xFF\0"s,
          "\xDC\0\x02\xD9\x01x\xC4\x01y\xDE\0\x01\xCF\1\2\3\4\5\6\7\1\xDD\0\0\0\0"s};
}

Inputs struct_samples() {
  using namespace std::string_literals;
  return {">bBhHi3I8\n0123456789abcdefgh", "<!4 xfdlLT\n" + repeat("01234567", 6), "Bc0sc2\n\2abcd\0ef"s};
}

constexpr auto kLuaDepthMax = static_cast<std::size_t>(redis::kNestedMax);
constexpr auto kLuaBytesMax = redis::kCommandBytesMax;

const Registration kLuaTargets({
    {.name = "lua_cjson",
     .run = lua_cjson,
     .samples = cjson_samples,
     .bytes_max = kLuaBytesMax,
     .limits = {{"depth", kLuaDepthMax, [](std::size_t n) { return repeat("[", n) + repeat("]", n); }}},
     .cost = 2},
    {.name = "lua_cmsgpack",
     .run = lua_cmsgpack,
     .samples = cmsgpack_samples,
     .bytes_max = kLuaBytesMax,
     .limits = {{"depth", kLuaDepthMax, [](std::size_t n) { return repeat("\x91", n) + "\1"; }}},
     .cost = 2},
    {.name = "lua_struct",
     .run = lua_struct,
     .samples = struct_samples,
     .bytes_max = kLuaBytesMax,
     .cost = 2},
    {.name = "lua_bit",
     .run = lua_bit,
     .samples =
         [] {
           return Inputs{"305419896 4", "-1.5 0xff"};
         },
     .cost = 10},
    {.name = "lua_script",
     .run = lua_script,
     .samples = script_samples,
     .bytes_max = kLuaBytesMax,
     .cost = 10},
});

}  // namespace
}  // namespace fuzz
