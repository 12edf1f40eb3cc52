// Helpers for the libraries that encode Lua tables as arrays and maps.
#pragma once

#include <cmath>
#include <lua5.1/lauxlib.h>
#include <lua5.1/lua.h>
#include <string>
#include <string_view>

#include "core/redis/lua/script_budget.hpp"

namespace redis {

// A table may contain itself, or the same table many times, so encoding needs limits.
inline constexpr std::size_t kWrittenMax = 4u << 20;
inline constexpr int kNestedMax = 1'000;

// Stops the script if the text that it encodes has grown past kWrittenMax.
inline void check_written(lua_State* lua, std::size_t bytes) {
  if (bytes > kWrittenMax)
    stop_script(lua, "encoded string too long: the limit is " + std::to_string(kWrittenMax) + " bytes");
}

inline std::string_view bytes_at(lua_State* lua, int at) {
  std::size_t size = 0;
  const char* text = luaL_checklstring(lua, at, &size);
  return {text, size};
}

// A table is an array if all its keys are positive integers. `greatest` is the largest such key.
struct Keys {
  bool are_indexes = true;
  int greatest = 0;
  int count = 0;
};

// Inspects the table on top of the stack.
inline Keys keys_of_table(lua_State* lua) {
  ScriptBudget::of(lua).check();
  Keys keys;
  lua_pushnil(lua);
  while (lua_next(lua, -2) != 0) {
    lua_pop(lua, 1);
    ++keys.count;
    constexpr double kIndexMax = 1e7;
    const double number = lua_type(lua, -1) == LUA_TNUMBER ? lua_tonumber(lua, -1) : 0;
    if (number < 1 || number > kIndexMax || std::floor(number) != number) {
      keys.are_indexes = false;
    } else if (static_cast<int>(number) > keys.greatest) {
      keys.greatest = static_cast<int>(number);
    }
  }
  return keys;
}

}  // namespace redis
