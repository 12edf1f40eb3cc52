#include "core/redis/lua/script.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <limits>
#include <lua5.1/lauxlib.h>
#include <lua5.1/lua.h>
#include <lua5.1/lualib.h>
#include <openssl/evp.h>
#include <random>
#include <set>
#include <string_view>
#include <utility>

#include "core/base/hex.hpp"
#include "core/base/overload.hpp"
#include "core/redis/commands/databases.hpp"
#include "core/redis/lua/script_libraries.hpp"
#include "core/redis/lua/script_shebang.hpp"

extern "C" {
#include <lua5.1/lua-bitop.h>
}

namespace redis {
namespace {

// The generator of POSIX's lrand48(). Redis uses it too, so math.randomseed() selects the same numbers.
using Rand48 = std::linear_congruential_engine<std::uint64_t, 0x5DEECE66D, 0xB, std::uint64_t{1} << 48>;

// The context of a running script. The registry holds its address.
struct Run {
  TransactionBuffer* buffer = nullptr;
  const Timing* timing = nullptr;
  const ScriptOptions* options = nullptr;
  bool may_write = true;
  int protocol = 2;  // of the replies that the script receives
  std::optional<Rand48> random = {};
  std::string error_position = {};  // such as `@user_script:3`
  std::size_t reply_elements = 0;
  std::size_t reply_bytes = 0;
};

constexpr std::size_t kReplyElementsMax = 100'000;
constexpr int kReplyDepthMax = 16;
// The limit for one redis.call. Its arguments are copied out of Lua's memory, however often they repeat a
// string.
constexpr std::size_t kArgumentBytesMax = 8u << 20;

// An address as the key would make the layout of the registry differ between processes.
constexpr int kRunKey = 1;

Run& run_of(lua_State* lua) {
  lua_rawgeti(lua, LUA_REGISTRYINDEX, kRunKey);
  auto* run = static_cast<Run*>(lua_touserdata(lua, -1));
  lua_pop(lua, 1);
  return *run;
}

// Lua would end the process on an error outside a protected call.
struct Panic {};
int panic(lua_State*) {
  throw Panic{};
}

void push_text(lua_State* lua, const std::string& text) {
  ScriptBudget::of(lua).check();
  lua_pushlstring(lua, text.data(), text.size());
}

void push_field(lua_State* lua, const char* field, const std::string& text) {
  lua_newtable(lua);
  push_text(lua, text);
  lua_setfield(lua, -2, field);
}

void push(lua_State* lua, const Reply& reply, int protocol);

// Pushes a table with one field that holds the members or pairs, as RESP3 represents a set or a map.
void push_table(lua_State* lua, const std::vector<Reply>& items, bool is_map) {
  lua_newtable(lua);
  lua_newtable(lua);
  for (std::size_t i = 0; i < items.size(); ++i) {
    push(lua, items[i], 3);
    is_map ? push(lua, items[++i], 3) : lua_pushboolean(lua, 1);
    lua_rawset(lua, -3);
  }
  lua_setfield(lua, -2, is_map ? "map" : "set");
}

Reply nested_pairs(const Pairs& pairs) {
  Array array;
  for (std::size_t i = 0; i + 1 < pairs.items.size(); i += 2)
    array.items.push_back({Array{{pairs.items[i], pairs.items[i + 1]}}});
  return {std::move(array)};
}

// Converts a command's reply as https://redis.io/docs/interact/programmability/lua-api describes.
void push(lua_State* lua, const Reply& reply, int protocol) {
  luaL_checkstack(lua, 4, "reply nested too deeply");
  const bool is_resp2 = protocol == 2;
  const auto push_items = [&](const std::vector<Reply>& items) {
    lua_createtable(lua, static_cast<int>(items.size()), 0);
    for (std::size_t i = 0; i < items.size(); ++i) {
      push(lua, items[i], protocol);
      lua_rawseti(lua, -2, static_cast<int>(i + 1));
    }
  };
  base::visit(
      base::Overload{
          [&](const Status& v) { push_field(lua, "ok", v.text); },
          [&](const Failure& v) { push_field(lua, "err", v.text); },
          [&](const std::int64_t& v) { lua_pushnumber(lua, static_cast<lua_Number>(v)); },
          [&](const std::string& v) { push_text(lua, v); },
          [&](const Array& v) { push_items(v.items); },
          [&](const Map& v) { is_resp2 ? push_items(v.items) : push_table(lua, v.items, true); },
          [&](const Members& v) { is_resp2 ? push_items(v.items) : push_table(lua, v.items, false); },
          [&](const Pairs& v) { is_resp2 ? push_items(v.items) : push(lua, nested_pairs(v), protocol); },
          [&](const Double& v) {
            if (is_resp2) return push_text(lua, text_of(v.value));
            lua_newtable(lua);
            lua_pushnumber(lua, v.value);
            lua_setfield(lua, -2, "double");
          },
          // The only other replies of data commands are the two kinds of nil.
          [&](const auto&) { is_resp2 ? lua_pushboolean(lua, 0) : lua_pushnil(lua); },
      },
      reply.value);
}

std::string text_at(lua_State* lua, int at) {
  std::size_t size = 0;
  const char* text = lua_tolstring(lua, at, &size);
  return text ? std::string(text, size) : std::string();
}

// Formats a number as Redis does, so that a time in microseconds keeps all its digits.
std::string argument_at(lua_State* lua, int at) {
  return lua_type(lua, at) == LUA_TNUMBER ? text_of(lua_tonumber(lua, at)) : text_at(lua, at);
}

// Pushes a field of the table at `at` if it has this type, and returns whether it did.
bool get_field(lua_State* lua, int at, const char* field, int type) {
  lua_pushstring(lua, field);
  lua_rawget(lua, at);
  if (lua_type(lua, -1) == type) return true;
  lua_pop(lua, 1);
  return false;
}

std::optional<std::string> field_at(lua_State* lua, int at, const char* field) {
  if (!get_field(lua, at, field, LUA_TSTRING)) return std::nullopt;
  auto text = text_at(lua, -1);
  lua_pop(lua, 1);
  return text;
}

// Counts `text` as part of the script's reply.
std::string counted(lua_State* lua, std::string text) {
  auto& bytes = run_of(lua).reply_bytes;
  bytes += text.size();
  if (bytes > kReplyBytesMax)
    stop_script(lua, "reply too large: the limit is " + std::to_string(kReplyBytesMax) + " bytes");
  return text;
}

Reply pop_reply(lua_State* lua, int depth);

// Converts the keys of the table on top of the stack, and for a map also the values.
std::vector<Reply> entries_of(lua_State* lua, bool is_map, int depth) {
  std::vector<Reply> items;
  for (lua_pushnil(lua); lua_next(lua, -2) != 0;) {
    lua_pushvalue(lua, -2);
    items.push_back(pop_reply(lua, depth));
    is_map ? items.push_back(pop_reply(lua, depth)) : lua_pop(lua, 1);
  }
  return items;
}

std::optional<Reply> verbatim_at(lua_State* lua, int at) {
  if (!get_field(lua, at, "verbatim_string", LUA_TTABLE)) return std::nullopt;
  auto format = field_at(lua, lua_gettop(lua), "format");
  const auto text = field_at(lua, lua_gettop(lua), "string");
  if (!format || !text) return std::nullopt;
  format->resize(3, ' ');
  return Reply{Verbatim{counted(lua, *format + ":" + *text)}};
}

// A field with a special name selects the type of the reply. May leave values on the stack.
Reply table_reply(lua_State* lua, int at, int depth) {
  if (depth > kReplyDepthMax)
    stop_script(lua, "reply nested too deeply: the limit is " + std::to_string(kReplyDepthMax) + " levels");
  luaL_checkstack(lua, 5, "reply nested too deeply");
  if (auto text = field_at(lua, at, "err")) return {Failure{counted(lua, *text)}};
  if (auto text = field_at(lua, at, "ok")) return {Status{counted(lua, *text)}};
  if (get_field(lua, at, "double", LUA_TNUMBER)) return {Double{lua_tonumber(lua, -1)}};
  if (auto text = field_at(lua, at, "big_number")) {
    std::ranges::replace_if(
        *text, [](char c) { return c == '\r' || c == '\n'; }, ' ');
    return {BigNumber{counted(lua, *text)}};
  }
  if (auto verbatim = verbatim_at(lua, at)) return *verbatim;
  if (get_field(lua, at, "map", LUA_TTABLE)) return {Map{entries_of(lua, true, depth + 1)}};
  if (get_field(lua, at, "set", LUA_TTABLE)) return {Members{entries_of(lua, false, depth + 1)}};
  Array array;
  for (int i = 1;; ++i) {
    lua_rawgeti(lua, at, i);
    if (lua_isnil(lua, -1)) return {std::move(array)};
    array.items.push_back(pop_reply(lua, depth + 1));
  }
}

Reply reply_at(lua_State* lua, int at, int depth) {
  switch (lua_type(lua, at)) {
    case LUA_TSTRING:
      return {counted(lua, text_at(lua, at))};
    case LUA_TNUMBER: {
      // Redis on x86-64 replies the lowest integer for a number that does not fit.
      const auto number = lua_tonumber(lua, at);
      return {std::fabs(number) < 0x1p63 ? static_cast<std::int64_t>(number)
                                         : std::numeric_limits<std::int64_t>::min()};
    }
    case LUA_TBOOLEAN:
      if (run_of(lua).protocol == 3) return {Boolean{lua_toboolean(lua, at) != 0}};
      return lua_toboolean(lua, at) ? Reply{std::int64_t{1}} : Reply{Nil{}};
    case LUA_TTABLE:
      return table_reply(lua, at, depth);
    default:
      return {Nil{}};
  }
}

// Converts and pops a script's result, or a part of it. `depth` is limited because a table may contain
// itself.
Reply pop_reply(lua_State* lua, int depth) {
  if (depth > 0 && ++run_of(lua).reply_elements > kReplyElementsMax)
    stop_script(lua, "reply too large: the limit is " + std::to_string(kReplyElementsMax) + " elements");
  // Finding the next entry of a table that was emptied can take long.
  ScriptBudget::of(lua).check();
  const int at = lua_gettop(lua);
  auto reply = reply_at(lua, at, depth);
  lua_settop(lua, at - 1);
  return reply;
}

// Returns the error for a command that this script may not call. `name` is in upper case.
std::optional<Reply> check_call(const Run& run, const std::string& name, const Arguments& args) {
  // These act on the connection or the server, not on a transaction buffer.
  static const std::set<std::string> kRefused = {
      "AUTH",       "CLIENT",     "COMMAND",     "CONFIG",       "DISCARD", "EVAL",  "EVALSHA",
      "EVALSHA_RO", "EVAL_RO",    "EXEC",        "FLUSHALL",     "FLUSHDB", "HELLO", "INFO",
      "MULTI",      "PSUBSCRIBE", "PUBSUB",      "PUNSUBSCRIBE", "QUIT",    "RESET", "ROLE",
      "SCRIPT",     "SUBSCRIBE",  "UNSUBSCRIBE", "UNWATCH",      "WAIT",    "WATCH"};
  const auto not_allowed = [] { return error("This Redis command is not allowed from script"); };
  const auto* command = find_command(name);
  if (!command && name != "PUBLISH") {
    if (kRefused.contains(name)) return not_allowed();
    return error("Unknown Redis command called from script: " + args.front().substr(0, 128));
  }
  if (command ? check_arity(*command, args).has_value() : args.size() != 3)
    return error("Wrong number of args calling Redis command from script");
  // Redis 7.0 lets a script call BLMPOP, which then does not block.
  if (command && command->timeout_at != 0 && name != "BLMPOP") return not_allowed();
  if (!run.may_write && (!command || command->access == Access::write))
    return error("Write commands are not allowed from read-only scripts.");
  return std::nullopt;
}

Reply call_command(lua_State* lua, Run& run) {
  Arguments args;
  std::size_t bytes = 0;
  for (int i = 1; i <= lua_gettop(lua); ++i) {
    if (!lua_isstring(lua, i)) return error("Lua redis lib command arguments must be strings or integers");
    args.push_back(argument_at(lua, i));
    bytes += args.back().size();
    if (bytes > kArgumentBytesMax)
      stop_script(lua, "command too large: the limit is " + std::to_string(kArgumentBytesMax) + " bytes");
  }
  if (args.empty()) return error("Please specify at least one argument for this redis lib call");
  const auto name = to_upper(args.front());
  if (name == "SELECT") return select_database(*run.buffer, args);
  if (auto refused = check_call(run, name, args)) return *refused;
  try {
    if (name == "PUBLISH") {
      run.buffer->publish(args[1], args[2]);
      return {run.options->count_subscribers(args[1])};
    }
    auto reply = find_command(name)->run(*run.buffer, args, *run.timing);
    // A script cannot see a result that exists only after its commit.
    if (base::holds_alternative<PendingToken>(reply.value))
      return error("the token is assigned when the script commits; call LOCKD.TOKEN KEY VALUE after it");
    return reply;
  } catch (...) {
    // LimitExceeded or TransactionBuffer::Missing, which a pcall would otherwise swallow.
    ScriptBudget::of(lua).stop(std::current_exception());
  }
}

int call_with(lua_State* lua, bool is_protected) {
  auto& run = run_of(lua);
  const auto reply = call_command(lua, run);
  // The arguments may fill the stack.
  lua_settop(lua, 0);
  push(lua, reply, run.protocol);
  return reply.is_failure() && !is_protected ? lua_error(lua) : 1;
}
int call(lua_State* lua) {
  return call_with(lua, false);
}
int pcall(lua_State* lua) {
  return call_with(lua, true);
}

int return_error(lua_State* lua, const std::string& what) {
  push_field(lua, "err", "ERR " + what);
  return 1;
}
int raise_error(lua_State* lua, const std::string& what) {
  return_error(lua, what);
  return lua_error(lua);
}
bool has_one_string(lua_State* lua) {
  return lua_gettop(lua) == 1 && lua_type(lua, 1) == LUA_TSTRING;
}

int status_reply(lua_State* lua) {
  if (!has_one_string(lua)) return return_error(lua, "wrong number or type of arguments");
  push_field(lua, "ok", text_at(lua, 1));
  return 1;
}
// The first of several words is the error code. A single word gets the code ERR.
int error_reply(lua_State* lua) {
  if (!has_one_string(lua)) return return_error(lua, "wrong number or type of arguments");
  auto text = text_at(lua, 1);
  if (text.starts_with('-')) text.erase(0, 1);
  text.erase(text.find_last_not_of("\r\n") + 1);
  push_field(lua, "err", text.find(' ') == std::string::npos ? "ERR " + text : text);
  return 1;
}
int sha1hex(lua_State* lua) {
  if (lua_gettop(lua) != 1) return raise_error(lua, "wrong number of arguments");
  push_text(lua, digest_of_script(text_at(lua, 1)));
  return 1;
}
int set_protocol(lua_State* lua) {
  if (lua_gettop(lua) != 1) return raise_error(lua, "redis.setresp() requires one argument.");
  const auto protocol = std::trunc(lua_tonumber(lua, 1));
  if (protocol != 2 && protocol != 3) return raise_error(lua, "RESP version must be 2 or 3.");
  run_of(lua).protocol = static_cast<int>(protocol);
  return 0;
}
// A script may run several times, so its messages are not logged.
int discard_log(lua_State* lua) {
  if (lua_gettop(lua) < 2) return raise_error(lua, "redis.log() requires two arguments or more.");
  if (!lua_isnumber(lua, 1)) return raise_error(lua, "First argument must be a number (log level).");
  const auto level = lua_tonumber(lua, 1);
  return level > -1 && level < 4 ? 0 : raise_error(lua, "Invalid debug level.");
}
int do_nothing(lua_State*) {
  return 0;
}
int return_true(lua_State* lua) {
  lua_pushboolean(lua, 1);
  return 1;
}

int random_number(lua_State* lua) {
  auto& run = run_of(lua);
  if (!run.random) run.random.emplace(next_random(*run.timing).next());
  constexpr std::uint64_t kModulus = 0x7FFF'FFFF;
  const double fraction = static_cast<double>(((*run.random)() >> 17) % kModulus) / kModulus;
  const int count = lua_gettop(lua);
  if (count > 2) return luaL_error(lua, "wrong number of arguments");
  if (count == 0) return lua_pushnumber(lua, fraction), 1;
  const double low = count == 1 ? 1 : luaL_checkint(lua, 1), high = luaL_checkint(lua, count);
  luaL_argcheck(lua, low <= high, count, "interval is empty");
  lua_pushnumber(lua, low + std::floor(fraction * (high - low + 1)));
  return 1;
}
// The seed lasts until the end of the script.
int seed_random(lua_State* lua) {
  const std::uint64_t seed = static_cast<std::uint32_t>(luaL_checkint(lua, 1));
  run_of(lua).random.emplace(seed << 16 | 0x330E);
  return 0;
}

// Lua's pcall, except that the error of a command arrives as a string, as in Redis.
int call_protected(lua_State* lua) {
  luaL_checkany(lua, 1);
  const bool succeeded = lua_pcall(lua, lua_gettop(lua) - 1, LUA_MULTRET, 0) == 0;
  if (!succeeded && lua_istable(lua, 1) && get_field(lua, 1, "err", LUA_TSTRING)) lua_replace(lua, 1);
  luaL_checkstack(lua, 1, "too many results");
  lua_pushboolean(lua, succeeded);
  lua_insert(lua, 1);
  return lua_gettop(lua);
}

// The compiler takes quadratic time for some expressions, so it gets the code in pieces. A stopped script
// gets no more.
const char* next_piece(lua_State* lua, void* code, std::size_t* size) {
  constexpr std::size_t kPieceBytes = 256;
  auto& rest = *static_cast<std::string_view*>(code);
  const auto piece = rest.substr(0, ScriptBudget::of(lua).may_continue() ? kPieceBytes : 0);
  rest.remove_prefix(piece.size());
  *size = piece.size();
  return piece.data();
}

// Pushes the compiled code, or pushes an error message and returns false.
bool compile(lua_State* lua, std::string_view code, const char* name) {
  // Only precompiled bytecode begins with this byte. Lua does not verify it safely.
  if (code.starts_with('\x1b')) {
    lua_pushstring(lua, "precompiled bytecode is not supported");
    return false;
  }
  const bool is_compiled = lua_load(lua, next_piece, &code, name) == 0;
  // Only a part of the code may have been compiled, which must not be cached.
  return is_compiled && ScriptBudget::of(lua).may_continue();
}

int load_string(lua_State* lua) {
  std::size_t size = 0;
  const char* code = luaL_checklstring(lua, 1, &size);
  if (compile(lua, {code, size}, luaL_optstring(lua, 2, code))) return 1;
  lua_pushnil(lua);
  lua_insert(lua, -2);
  return 2;
}

// The message handler of a script. It notes the innermost line of Lua code before the stack unwinds.
int note_error_position(lua_State* lua) {
  lua_Debug frame;
  for (int level = 1; lua_getstack(lua, level, &frame) != 0; ++level) {
    lua_getinfo(lua, "Sl", &frame);
    if (frame.currentline < 0) continue;
    run_of(lua).error_position =
        std::string(frame.source).substr(0, 128) + ":" + std::to_string(frame.currentline);
    break;
  }
  return 1;
}

// Converts the error on top of the stack. redis.call raises a table, and most other errors are strings.
Reply script_error(lua_State* lua, const Run& run, const std::string& digest) {
  const auto where =
      run.error_position.empty() ? "" : " script: " + digest + ", on " + run.error_position + ".";
  if (lua_isstring(lua, -1)) return error(text_at(lua, -1) + where);
  if (lua_isboolean(lua, -1)) return error((lua_toboolean(lua, -1) ? "true" : "false") + where);
  const auto message = lua_istable(lua, -1) ? field_at(lua, lua_gettop(lua), "err") : std::nullopt;
  return message ? Reply{Failure{*message + where}} : error(luaL_typename(lua, -1) + where);
}

void open_redis(lua_State* lua) {
  // Replicas receive a script's writes, never the script, so `set_repl` does nothing.
  constexpr luaL_Reg kFunctions[] = {{"call", call},
                                     {"pcall", pcall},
                                     {"status_reply", status_reply},
                                     {"error_reply", error_reply},
                                     {"sha1hex", sha1hex},
                                     {"log", discard_log},
                                     {"setresp", set_protocol},
                                     {"set_repl", do_nothing},
                                     {"debug", do_nothing},
                                     {"replicate_commands", return_true},
                                     {nullptr, nullptr}};
  constexpr std::pair<const char*, int> kConstants[] = {{"LOG_DEBUG", 0},  {"LOG_VERBOSE", 1},
                                                        {"LOG_NOTICE", 2}, {"LOG_WARNING", 3},
                                                        {"REPL_NONE", 0},  {"REPL_AOF", 1},
                                                        {"REPL_SLAVE", 2}, {"REPL_REPLICA", 2},
                                                        {"REPL_ALL", 3},   {"REDIS_VERSION_NUM", 0x070000}};
  luaL_register(lua, "redis", kFunctions);
  for (const auto& [name, value] : kConstants) {
    lua_pushinteger(lua, value);
    lua_setfield(lua, -2, name);
  }
  lua_pushstring(lua, "7.0.0");
  lua_setfield(lua, -2, "REDIS_VERSION");
  lua_pop(lua, 1);
}

void open_libraries(lua_State* lua) {
  constexpr luaL_Reg kLibraries[] = {{"", luaopen_base},
                                     {LUA_TABLIBNAME, luaopen_table},
                                     {LUA_STRLIBNAME, luaopen_string},
                                     {LUA_MATHLIBNAME, luaopen_math},
                                     {"bit", luaopen_bit}};
  for (const auto& [name, open] : kLibraries) {
    lua_pushcfunction(lua, open);
    lua_pushstring(lua, name);
    lua_call(lua, 1, 0);
  }
  // These give access to files, to the machine's memory, or to unchecked code.
  for (const char* name : {"dofile", "loadfile", "load", "print", "collectgarbage", "newproxy", "module",
                           "require", "gcinfo", "coroutine"}) {
    lua_pushnil(lua);
    lua_setglobal(lua, name);
  }
  guard_libraries(lua);
  open_cjson(lua);
  open_cmsgpack(lua);
  open_struct(lua);
  open_redis(lua);
  lua_register(lua, "pcall", call_protected);
  lua_register(lua, "loadstring", load_string);
  // Lua's own functions use the C library's generator, which all threads and scripts share.
  constexpr luaL_Reg kRandom[] = {{"random", random_number}, {"randomseed", seed_random}, {nullptr, nullptr}};
  luaL_register(lua, LUA_MATHLIBNAME, kRandom);
  lua_pop(lua, 1);
  protect_globals(lua);
}

void set_global_array(lua_State* lua, const char* name, const Arguments& args) {
  lua_createtable(lua, static_cast<int>(args.size()), 0);
  for (std::size_t i = 0; i < args.size(); ++i) {
    push_text(lua, args[i]);
    lua_rawseti(lua, -2, static_cast<int>(i + 1));
  }
  set_protected_global(lua, name);
}

}  // namespace

std::string digest_of_script(const std::string& source) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  EVP_Digest(source.data(), source.size(), digest, &size, EVP_sha1(), nullptr);
  return base::hex_bytes({reinterpret_cast<const char*>(digest), size});
}

struct ScriptEngine::Impl {
  Impl(CpuClock& clock, ScriptLimits limits) : budget(clock, limits) {}
  ~Impl() { end(); }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  // Returns the result of `work`, which uses `lua`, unless the budget stopped it: then throws the reason.
  template <class Work>
  Reply within_budget(std::chrono::nanoseconds cpu_deadline, const Work& work) {
    // Many clients may be idle.
    constexpr std::size_t kKeptBytesMax = 256u << 10;
    begin();
    budget.begin_run(cpu_deadline);
    Reply reply;
    try {
      reply = work();
      lua_settop(lua, 0);
    } catch (const Panic&) {
      // The budget refused an allocation outside a protected call.
      end();
    }
    const auto stop_reason = budget.end_run();
    if (budget.bytes_used() > kKeptBytesMax) end();
    if (stop_reason) std::rethrow_exception(stop_reason);
    return reply;
  }

  void end() {
    if (lua) lua_close(std::exchange(lua, nullptr));
  }

  // Pushes the compiled script, or returns Redis's error.
  base::Variant<Shebang, Reply> load(std::string_view source, const std::string& digest) const {
    auto parsed = parse_shebang(source);
    const auto* shebang = base::get_if<Shebang>(&parsed);
    if (!shebang) return parsed;
    lua_getfield(lua, LUA_REGISTRYINDEX, digest.c_str());
    if (lua_isfunction(lua, -1)) return parsed;
    lua_pop(lua, 1);
    if (!compile(lua, source.substr(shebang->bytes), "@user_script"))
      return error("Error compiling script (new function): " + text_at(lua, -1));
    lua_pushvalue(lua, -1);
    lua_setfield(lua, LUA_REGISTRYINDEX, digest.c_str());
    return parsed;
  }

  void begin() {
    if (lua) return;
    lua = budget.new_state();
    lua_atpanic(lua, panic);
    open_libraries(lua);
  }

  ScriptBudget budget;
  lua_State* lua = nullptr;
};

ScriptEngine::ScriptEngine(CpuClock& clock, ScriptLimits limits)
    : impl_(std::make_unique<Impl>(clock, limits)) {}
ScriptEngine::~ScriptEngine() = default;

std::size_t ScriptEngine::memory() const {
  return impl_->budget.bytes_used();
}

void ScriptEngine::release_memory() {
  impl_->end();
}

namespace {

// The arguments of run_loaded(), which does everything that may raise a Lua error inside a protected call.
struct ScriptCall {
  const Arguments& keys;
  const Arguments& arguments;
  Reply reply = {};
};

int run_loaded(lua_State* lua) {
  auto& script_call = *static_cast<ScriptCall*>(lua_touserdata(lua, 2));
  reset_environment(lua, 1);
  reset_cjson(lua);
  set_global_array(lua, "KEYS", script_call.keys);
  set_global_array(lua, "ARGV", script_call.arguments);
  lua_pushvalue(lua, 1);
  lua_call(lua, 0, 1);
  script_call.reply = pop_reply(lua, 0);
  return 0;
}

}  // namespace

Reply ScriptEngine::run(const std::string& source, const Arguments& keys, const Arguments& arguments,
                        TransactionBuffer& buffer, const Timing& timing, const ScriptOptions& options) {
  return impl_->within_budget(timing.cpu_deadline, [&]() -> Reply {
    lua_State* lua = impl_->lua;
    const auto digest = options.digest.empty() ? digest_of_script(source) : options.digest;
    lua_pushcfunction(lua, note_error_position);
    const int handler = lua_gettop(lua);
    lua_pushcfunction(lua, run_loaded);
    const auto loaded = impl_->load(source, digest);
    if (const auto* invalid = base::get_if<Reply>(&loaded)) return *invalid;
    options.on_compiled();
    const auto& shebang = base::get<Shebang>(loaded);
    if (options.is_read_only && shebang.bytes > 0 && !shebang.no_writes)
      return error("Can not execute a script with write flag using *_ro command.");
    Run run{&buffer, &timing, &options, !options.is_read_only && !shebang.no_writes};
    lua_pushlightuserdata(lua, &run);
    lua_rawseti(lua, LUA_REGISTRYINDEX, kRunKey);
    ScriptCall script_call{keys, arguments};
    lua_pushlightuserdata(lua, &script_call);
    return lua_pcall(lua, 2, 0, handler) == 0 ? std::move(script_call.reply) : script_error(lua, run, digest);
  });
}

std::optional<Reply> ScriptEngine::check(const std::string& source) {
  try {
    const auto reply = impl_->within_budget(std::chrono::nanoseconds::max(), [&] {
      const auto loaded = impl_->load(source, digest_of_script(source));
      return base::holds_alternative<Reply>(loaded) ? base::get<Reply>(loaded) : ok();
    });
    return reply.is_failure() ? std::optional(reply) : std::nullopt;
  } catch (const LimitExceeded& exceeded) {
    return exceeded.reply;
  }
}

}  // namespace redis
