// Wrappers for library functions that could run uninterrupted for a long time, or exceed a limit.
#include <algorithm>
#include <cmath>
#include <cstdint>
#include <lua5.1/lauxlib.h>
#include <lua5.1/lua.h>
#include <string_view>

#include "core/redis/lua/script_libraries.hpp"
#include "core/redis/lua/script_tables.hpp"

namespace redis {
namespace {

// Calls the wrapped function with the same arguments.
int call_original(lua_State* lua) {
  lua_pushvalue(lua, lua_upvalueindex(1));
  lua_insert(lua, 1);
  lua_call(lua, lua_gettop(lua) - 1, LUA_MULTRET);
  return lua_gettop(lua);
}

// An upper limit on what matching a pattern costs. Lua tries every way in which a text can match.
struct MatchCost {
  double paths = 0;  // ways to reach the end of the pattern
  double steps = 0;  // bytes of the pattern that are looked at on all of them
};

MatchCost match_cost(std::string_view pattern, double positions) {
  MatchCost cost{.paths = positions};
  const auto first_set = pattern.find('[');
  for (std::size_t at = 0; at < pattern.size(); ++at) {
    const char c = pattern[at], before = at == 0 ? '\0' : pattern[at - 1];
    const bool repeats = c == '*' || c == '+' || c == '-' || (c == 'b' && before == '%');
    if (repeats) cost.paths *= positions;
    if (c == '?') cost.paths *= 2;
    // Each repetition of a set reads the whole set.
    const bool repeats_set = repeats && before == ']' && first_set < at;
    cost.steps += cost.paths * static_cast<double>(repeats_set ? at - first_set : 1);
  }
  return cost;
}

// Nothing interrupts a match, so its worst case is estimated first. Upvalue 2 is the name of the function.
int guarded_match(lua_State* lua) {
  // A match recurses once for each item of the pattern.
  constexpr std::size_t kPatternBytesMax = 200;
  constexpr double kPathsMax = 2e7, kStepsMax = 4e8, kCopiesMax = 1e8;
  const auto subject = bytes_at(lua, 1), pattern = bytes_at(lua, 2),
             name = bytes_at(lua, lua_upvalueindex(2));
  const double positions = static_cast<double>(subject.size()) + 1;
  bool is_slow = false;
  if (name == "find" && lua_toboolean(lua, 4)) {
    is_slow = positions * static_cast<double>(pattern.size()) > kCopiesMax;
  } else if (pattern.size() > kPatternBytesMax) {
    stop_script(lua, "pattern too long: the limit is " + std::to_string(kPatternBytesMax) + " bytes");
  } else {
    const auto cost = match_cost(pattern, positions);
    is_slow = cost.paths > kPathsMax || cost.steps > kStepsMax;
  }
  // An empty capture in the replacement takes time, but no memory whose limit would end it.
  if (name == "gsub" && lua_type(lua, 3) == LUA_TSTRING)
    is_slow |= positions * static_cast<double>(std::ranges::count(bytes_at(lua, 3), '%')) > kCopiesMax;
  if (is_slow) {
    stop_script(lua, "pattern could take too long on a string of " + std::to_string(subject.size()) +
                         " bytes: its worst case exceeds the limit on matching steps");
  }
  return call_original(lua);
}

// Lua 5.1.5 computes the number of results with an overflow check that its compiler may remove.
int guarded_unpack(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  const double first = luaL_optnumber(lua, 2, 1);
  const double last =
      lua_isnoneornil(lua, 3) ? static_cast<double>(lua_objlen(lua, 1)) : luaL_checknumber(lua, 3);
  if (first > last) return 0;
  // This is Lua's own limit, so it is an ordinary error of the script.
  if (!(last - first < LUAI_MAXCSTACK) ||
      !lua_checkstack(lua, static_cast<int>(std::trunc(last) - std::trunc(first)) + 1))
    return luaL_error(lua, "too many results to unpack");
  if (first <= -1e9 || last >= 1e9) stop_script(lua, "unpack index too large: the limit is 10^9");
  for (int i = static_cast<int>(first); i <= static_cast<int>(last); ++i) lua_rawgeti(lua, 1, i);
  return static_cast<int>(last) - static_cast<int>(first) + 1;
}

// table.insert and table.remove with a position shift all elements after it. The length of a sparse table can
// be far larger than the number of its elements.
int guarded_shift(lua_State* lua, bool has_position) {
  constexpr std::int64_t kShiftedMax = 1 << 20;
  luaL_checktype(lua, 1, LUA_TTABLE);
  if (has_position && static_cast<std::int64_t>(lua_objlen(lua, 1)) - luaL_checkint(lua, 2) > kShiftedMax)
    stop_script(lua, "too many table elements to shift: the limit is " + std::to_string(kShiftedMax));
  return call_original(lua);
}

int guarded_insert(lua_State* lua) {
  if (is_read_only(lua, 1)) return luaL_error(lua, "Attempt to modify a readonly table");
  return guarded_shift(lua, lua_gettop(lua) == 3);
}

int guarded_remove(lua_State* lua) {
  return guarded_shift(lua, !lua_isnoneornil(lua, 2));
}

int is_less(lua_State* lua) {
  lua_pushboolean(lua, lua_lessthan(lua, 1, 2));
  return 1;
}

// Sorting is quadratic at worst. Calls of a comparison function give the budget the chance to stop it.
int guarded_sort(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  if (lua_isnoneornil(lua, 2)) {
    lua_settop(lua, 1);
    lua_pushcfunction(lua, is_less);
  }
  return call_original(lua);
}

int guarded_repeat(lua_State* lua) {
  // Lua would loop the full count even for an empty string.
  if (bytes_at(lua, 1).empty()) return lua_pushliteral(lua, ""), 1;
  return call_original(lua);
}

// Debian's BitOp converts only numbers below 2^51 exactly, so each argument is first reduced modulo 2^32. Its
// tohex writes outside its buffer for a width of -2^31.
int guarded_bit(lua_State* lua) {
  constexpr double kModulus = 4'294'967'296.0;
  const bool is_tohex = bytes_at(lua, lua_upvalueindex(2)) == "tohex";
  if (is_tohex && lua_isnil(lua, 2)) lua_settop(lua, 1);
  for (int i = 1; i <= lua_gettop(lua); ++i) {
    if (!lua_isnumber(lua, i)) continue;
    double number = std::fmod(std::nearbyint(lua_tonumber(lua, i)), kModulus);
    if (std::isnan(number)) number = 0;
    if (is_tohex && i == 2 && std::fabs(number) == kModulus / 2) number = -8;
    lua_pushnumber(lua, number);
    lua_replace(lua, i);
  }
  // A direct call keeps the function's name and the script's line in an error message.
  return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

// Replaces the function `name` of the table on top of the stack.
void wrap_function(lua_State* lua, const char* name, lua_CFunction wrapper) {
  lua_getfield(lua, -1, name);
  lua_pushstring(lua, name);
  lua_pushcclosure(lua, wrapper, 2);
  lua_setfield(lua, -2, name);
}

}  // namespace

void guard_libraries(lua_State* lua) {
  lua_getglobal(lua, "string");
  for (const char* name : {"find", "match", "gmatch", "gfind", "gsub"})
    wrap_function(lua, name, guarded_match);
  wrap_function(lua, "rep", guarded_repeat);
  lua_getglobal(lua, "table");
  wrap_function(lua, "insert", guarded_insert);
  wrap_function(lua, "remove", guarded_remove);
  wrap_function(lua, "sort", guarded_sort);
  lua_getglobal(lua, "bit");
  for (const char* name : {"tobit", "bnot", "band", "bor", "bxor", "lshift", "rshift", "arshift", "rol",
                           "ror", "bswap", "tohex"})
    wrap_function(lua, name, guarded_bit);
  lua_pop(lua, 3);
  lua_pushcfunction(lua, guarded_unpack);
  lua_setglobal(lua, "unpack");
}

}  // namespace redis
