#include "core/redis/lua/script.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <lua5.1/lauxlib.h>
#include <lua5.1/lua.h>
#include <lua5.1/lualib.h>
#include <openssl/evp.h>
#include <string_view>
#include <utility>

#include "core/base/hex.hpp"
#include "core/base/overload.hpp"
#include "core/redis/lua/script_libraries.hpp"

extern "C" {
#include <lua5.1/lua-bitop.h>
}

namespace redis {
namespace {

// The context of a running script. The registry holds its address.
struct Run {
  TransactionBuffer* buffer = nullptr;
  const Timing* timing = nullptr;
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

// Converts as https://redis.io/docs/interact/programmability/lua-api describes for RESP2.
void push(lua_State* lua, const Reply& reply) {
  luaL_checkstack(lua, 3, "reply nested too deeply");
  const auto push_items = [&](const std::vector<Reply>& items) {
    lua_createtable(lua, static_cast<int>(items.size()), 0);
    for (std::size_t i = 0; i < items.size(); ++i) {
      push(lua, items[i]);
      lua_rawseti(lua, -2, static_cast<int>(i + 1));
    }
  };
  base::visit(base::Overload{
                  [&](const Nil&) { lua_pushboolean(lua, 0); },
                  [&](const NilArray&) { lua_pushboolean(lua, 0); },
                  [&](const Status& v) { push_field(lua, "ok", v.text); },
                  [&](const Failure& v) { push_field(lua, "err", v.text); },
                  [&](std::int64_t v) { lua_pushnumber(lua, static_cast<lua_Number>(v)); },
                  [&](const std::string& v) { push_text(lua, v); },
                  [&](const Array& v) { push_items(v.items); },
                  [&](const Map& v) { push_items(v.items); },
                  [&](const Pairs& v) { push_items(v.items); },
                  [&](const Members& v) { push_items(v.items); },
                  [&](const PendingToken&) { lua_pushboolean(lua, 0); },
                  [&](const Double& v) { push_text(lua, text_of(v.value)); },
                  [&](const Push& v) { push_items(v.items); },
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
  if (lua_type(lua, at) != LUA_TNUMBER) return text_at(lua, at);
  char text[32];
  return {text, static_cast<std::size_t>(std::snprintf(text, sizeof text, "%.17g", lua_tonumber(lua, at)))};
}

std::optional<std::string> field_at(lua_State* lua, int at, const char* field) {
  lua_pushstring(lua, field);
  lua_rawget(lua, at);
  std::optional<std::string> text;
  if (lua_isstring(lua, -1)) text = text_at(lua, -1);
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

// Converts a script's result. `depth` is limited because a table may contain itself.
Reply reply_at(lua_State* lua, int at, int depth = 0) {
  switch (lua_type(lua, at)) {
    case LUA_TSTRING:
      return {counted(lua, text_at(lua, at))};
    case LUA_TNUMBER: {
      const auto number = lua_tonumber(lua, at);
      constexpr auto kMagnitudeMax = static_cast<lua_Number>(std::int64_t{1} << 62);
      return {number > -kMagnitudeMax && number < kMagnitudeMax ? static_cast<std::int64_t>(number)
                                                                : std::int64_t{0}};
    }
    case LUA_TBOOLEAN:
      return lua_toboolean(lua, at) ? Reply{std::int64_t{1}} : Reply{Nil{}};
    case LUA_TTABLE:
      break;
    default:
      return {Nil{}};
  }
  if (depth > kReplyDepthMax)
    stop_script(lua, "reply nested too deeply: the limit is " + std::to_string(kReplyDepthMax) + " levels");
  luaL_checkstack(lua, 3, "reply nested too deeply");
  if (auto text = field_at(lua, at, "err")) return {Failure{counted(lua, *text)}};
  if (auto text = field_at(lua, at, "ok")) return {Status{counted(lua, *text)}};
  Array array;
  for (int i = 1;; ++i) {
    lua_rawgeti(lua, at, i);
    const bool is_end = lua_isnil(lua, -1);
    if (!is_end) array.items.push_back(reply_at(lua, lua_gettop(lua), depth + 1));
    if (++run_of(lua).reply_elements > kReplyElementsMax)
      stop_script(lua, "reply too large: the limit is " + std::to_string(kReplyElementsMax) + " elements");
    lua_pop(lua, 1);
    if (is_end) return {std::move(array)};
  }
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
  if (args.empty()) return error("Please specify at least one argument for this redis.call()");
  const auto name = to_upper(args.front());
  const bool publishes = name == "PUBLISH" && args.size() == 3;
  const auto* command = find_command(name);
  if (command && command->timeout_at != 0) return error("This Redis command is not allowed from script");
  if (!command && !publishes) return error("Unknown Redis command called from script: " + args.front());
  if (auto invalid = publishes ? std::nullopt : check_arity(*command, args)) return *invalid;
  try {
    if (publishes) return run.buffer->publish(args[1], args[2]), Reply{std::int64_t{0}};
    auto reply = command->run(*run.buffer, args, *run.timing);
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
  const auto reply = call_command(lua, run_of(lua));
  push(lua, reply);
  return reply.is_failure() && !is_protected ? lua_error(lua) : 1;
}
int call(lua_State* lua) {
  return call_with(lua, false);
}
int pcall(lua_State* lua) {
  return call_with(lua, true);
}
int status_reply(lua_State* lua) {
  push_field(lua, "ok", text_at(lua, 1));
  return 1;
}
int error_reply(lua_State* lua) {
  auto text = text_at(lua, 1);
  if (text.starts_with('-')) text.erase(0, 1);
  push_field(lua, "err", text);
  return 1;
}
int sha1hex(lua_State* lua) {
  push_text(lua, digest_of_script(text_at(lua, 1)));
  return 1;
}
int do_nothing(lua_State*) {
  return 0;
}
int return_true(lua_State* lua) {
  lua_pushboolean(lua, 1);
  return 1;
}

int refuse_global(lua_State* lua) {
  return luaL_error(lua, "Script attempted to access nonexistent global variable '%s'", lua_tostring(lua, 2));
}
int refuse_new_global(lua_State* lua) {
  return luaL_error(lua, "Attempt to modify a readonly table script: '%s'", lua_tostring(lua, 2));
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
  for (const char* name : {"dofile", "loadfile", "load", "loadstring", "print", "collectgarbage", "newproxy",
                           "module", "require", "gcinfo", "coroutine"}) {
    lua_pushnil(lua);
    lua_setglobal(lua, name);
  }
  guard_libraries(lua);
  open_cjson(lua);
  open_cmsgpack(lua);
  open_struct(lua);
  // Replicas receive a script's writes, never the script, so `set_repl` and similar functions do nothing.
  constexpr luaL_Reg kRedis[] = {{"call", call},
                                 {"pcall", pcall},
                                 {"status_reply", status_reply},
                                 {"error_reply", error_reply},
                                 {"sha1hex", sha1hex},
                                 {"log", do_nothing},
                                 {"setresp", do_nothing},
                                 {"set_repl", do_nothing},
                                 {"replicate_commands", return_true},
                                 {nullptr, nullptr}};
  luaL_register(lua, "redis", kRedis);
  int level = 0;
  for (const char* name : {"LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING"}) {
    lua_pushinteger(lua, level++);
    lua_setfield(lua, -2, name);
  }
  lua_pop(lua, 1);
}

// A forgotten `local` is an error, as in Redis.
void guard_globals(lua_State* lua) {
  lua_pushvalue(lua, LUA_GLOBALSINDEX);
  lua_newtable(lua);
  lua_pushcfunction(lua, refuse_global);
  lua_setfield(lua, -2, "__index");
  lua_pushcfunction(lua, refuse_new_global);
  lua_setfield(lua, -2, "__newindex");
  lua_pushboolean(lua, 0);
  lua_setfield(lua, -2, "__metatable");
  lua_setmetatable(lua, -2);
  lua_pop(lua, 1);
}

void set_global_array(lua_State* lua, const char* name, const Arguments& args) {
  lua_pushstring(lua, name);
  lua_createtable(lua, static_cast<int>(args.size()), 0);
  for (std::size_t i = 0; i < args.size(); ++i) {
    push_text(lua, args[i]);
    lua_rawseti(lua, -2, static_cast<int>(i + 1));
  }
  lua_rawset(lua, LUA_GLOBALSINDEX);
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
    constexpr std::size_t kKeptBytesMax = 1u << 20;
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

  // Pushes the compiled script, or pushes an error message and returns false.
  bool load(std::string source) {
    // A "#!" line holds flags for Redis, not code.
    if (source.starts_with("#!")) source.erase(0, std::min(source.find('\n'), source.size()));
    const auto digest = digest_of_script(source);
    lua_getfield(lua, LUA_REGISTRYINDEX, digest.c_str());
    if (lua_isfunction(lua, -1)) return true;
    lua_pop(lua, 1);
    // Only precompiled bytecode begins with this byte.
    if (source.starts_with('\x1b')) {
      lua_pushstring(lua, "precompiled bytecode is not supported");
      return false;
    }
    if (luaL_loadbuffer(lua, source.data(), source.size(), "@user_script") != 0) return false;
    lua_pushvalue(lua, -1);
    lua_setfield(lua, LUA_REGISTRYINDEX, digest.c_str());
    return true;
  }

  Reply compile_error() const { return error("Error compiling script (new function): " + text_at(lua, -1)); }

  void begin() {
    if (lua) return;
    lua = budget.new_state();
    lua_atpanic(lua, panic);
    open_libraries(lua);
    guard_globals(lua);
  }

  ScriptBudget budget;
  lua_State* lua = nullptr;
};

ScriptEngine::ScriptEngine(CpuClock& clock, ScriptLimits limits)
    : impl_(std::make_unique<Impl>(clock, limits)) {}
ScriptEngine::~ScriptEngine() = default;

namespace {

// The arguments of run_loaded(), which does everything that may raise a Lua error inside a protected call.
struct ScriptCall {
  const Arguments& keys;
  const Arguments& arguments;
  Run& run;
  Reply reply = {};
};

int run_loaded(lua_State* lua) {
  auto& script_call = *static_cast<ScriptCall*>(lua_touserdata(lua, 2));
  lua_pushlightuserdata(lua, &script_call.run);
  lua_rawseti(lua, LUA_REGISTRYINDEX, kRunKey);
  // A script may be run again, so it draws the same random numbers each time, as in Redis.
  std::srand(0);
  set_global_array(lua, "KEYS", script_call.keys);
  set_global_array(lua, "ARGV", script_call.arguments);
  lua_pushvalue(lua, 1);
  lua_call(lua, 0, 1);
  script_call.reply = reply_at(lua, lua_gettop(lua));
  return 0;
}

}  // namespace

Reply ScriptEngine::run(const std::string& source, const Arguments& keys, const Arguments& arguments,
                        TransactionBuffer& buffer, const Timing& timing) {
  return impl_->within_budget(timing.cpu_deadline, [&]() -> Reply {
    lua_State* lua = impl_->lua;
    Run run{&buffer, &timing};
    ScriptCall script_call{keys, arguments, run};
    lua_pushcfunction(lua, run_loaded);
    if (!impl_->load(source)) return impl_->compile_error();
    lua_pushlightuserdata(lua, &script_call);
    if (lua_pcall(lua, 2, 0, 0) == 0) return std::move(script_call.reply);
    // redis.call raises the command's error as a table. Any other error is a string.
    const auto message = lua_istable(lua, -1) ? field_at(lua, lua_gettop(lua), "err") : std::nullopt;
    return message ? Reply{Failure{*message}} : error("Error running script: " + text_at(lua, -1));
  });
}

std::optional<Reply> ScriptEngine::check(const std::string& source) {
  try {
    const auto reply = impl_->within_budget(
        std::chrono::nanoseconds::max(), [&] { return impl_->load(source) ? ok() : impl_->compile_error(); });
    return reply.is_failure() ? std::optional(reply) : std::nullopt;
  } catch (const LimitExceeded& exceeded) {
    return exceeded.reply;
  }
}

}  // namespace redis
