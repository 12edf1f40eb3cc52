// Makes the global variables and the libraries read-only, so that no script changes what a later one sees.
//
// Lua 5.1 intercepts only assignments to absent fields. A read-only table is therefore an empty proxy whose
// metatable forwards reads to the real table.
#include <lua5.1/lauxlib.h>
#include <lua5.1/lua.h>

#include "core/redis/lua/script_libraries.hpp"

namespace redis {
namespace {

// The registry holds the real table of global variables under this name.
constexpr const char* kGlobalsKey = "globals";
constexpr const char* kReadOnly = "Attempt to modify a readonly table";

int refuse_absent_global(lua_State* lua) {
  return luaL_error(lua, "Script attempted to access nonexistent global variable '%s'",
                    luaL_checkstring(lua, 2));
}

int refuse_change(lua_State* lua) {
  return luaL_error(lua, "%s", kReadOnly);
}

bool is_proxy(lua_State* lua, int at) {
  if (luaL_getmetafield(lua, at, "__newindex") == 0) return false;
  const bool refuses = lua_tocfunction(lua, -1) == refuse_change;
  lua_pop(lua, 1);
  return refuses;
}

// Replaces the table on top of the stack with its proxy. `getmetatable` returns the value at `shown` for it.
void make_proxy(lua_State* lua, int shown) {
  lua_newtable(lua);
  lua_newtable(lua);
  lua_pushvalue(lua, -3);
  lua_setfield(lua, -2, "__index");
  lua_pushcfunction(lua, refuse_change);
  lua_setfield(lua, -2, "__newindex");
  lua_pushvalue(lua, shown);
  lua_setfield(lua, -2, "__metatable");
  lua_setmetatable(lua, -2);
  lua_replace(lua, -2);
}

// Wraps a function that changes its first argument without the metatable. It must have no upvalues.
int change_unless_proxy(lua_State* lua) {
  if (!is_proxy(lua, 1)) return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
  lua_pushstring(lua, kReadOnly);
  return lua_error(lua);
}

// Wraps a function that reads its first argument without the metatable.
int read_through_proxy(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  if (is_proxy(lua, 1)) {
    luaL_getmetafield(lua, 1, "__index");
    lua_replace(lua, 1);
  }
  lua_pushvalue(lua, lua_upvalueindex(1));
  lua_insert(lua, 1);
  lua_call(lua, lua_gettop(lua) - 1, LUA_MULTRET);
  return lua_gettop(lua);
}

// The iterator of `pairs` for a proxy. It never shows the real table to the script.
int next_through_proxy(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  lua_settop(lua, 2);
  if (is_proxy(lua, 1)) {
    luaL_getmetafield(lua, 1, "__index");
    lua_replace(lua, 1);
  }
  return lua_next(lua, 1) != 0 ? 2 : (lua_pushnil(lua), 1);
}

int pairs_through_proxy(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  if (!is_proxy(lua, 1)) return read_through_proxy(lua);
  lua_pushcfunction(lua, next_through_proxy);
  lua_pushvalue(lua, 1);
  lua_pushnil(lua);
  return 3;
}

// The metatable of strings leads to the real library, so scripts get a read-only copy that leads to the
// proxy.
void protect_string_metatable(lua_State* lua, int hidden) {
  lua_pushliteral(lua, "");
  lua_getmetatable(lua, -1);
  lua_newtable(lua);
  lua_getglobal(lua, "string");
  lua_setfield(lua, -2, "__index");
  make_proxy(lua, hidden);
  lua_setfield(lua, -2, "__metatable");
  lua_pop(lua, 2);
}

void wrap_global(lua_State* lua, const char* name, lua_CFunction wrapper) {
  lua_getglobal(lua, name);
  lua_pushcclosure(lua, wrapper, 1);
  lua_setglobal(lua, name);
}

}  // namespace

void protect_globals(lua_State* lua) {
  for (const char* name : {"rawset", "setmetatable"}) wrap_global(lua, name, change_unless_proxy);
  wrap_global(lua, "rawget", read_through_proxy);
  wrap_global(lua, "pairs", pairs_through_proxy);
  lua_pushboolean(lua, 0);
  const int hidden = lua_gettop(lua);
  for (const char* name : {"redis", "string", "table", "math", "bit", "cjson", "cmsgpack", "struct"}) {
    lua_getglobal(lua, name);
    make_proxy(lua, hidden);
    lua_setglobal(lua, name);
  }
  protect_string_metatable(lua, hidden);
  // A forgotten `local` or a misspelt name is an error, as in Redis.
  lua_newtable(lua);
  lua_pushcfunction(lua, refuse_absent_global);
  lua_setfield(lua, -2, "__index");
  lua_pushvalue(lua, -1);
  lua_setmetatable(lua, LUA_GLOBALSINDEX);
  make_proxy(lua, hidden);
  const int metatable = lua_gettop(lua);
  lua_pushvalue(lua, LUA_GLOBALSINDEX);
  lua_pushvalue(lua, -1);
  lua_setfield(lua, LUA_REGISTRYINDEX, kGlobalsKey);
  make_proxy(lua, metatable);
  lua_pushvalue(lua, -1);
  lua_setglobal(lua, "_G");
  lua_replace(lua, LUA_GLOBALSINDEX);
  lua_settop(lua, hidden - 1);
}

bool is_read_only(lua_State* lua, int at) {
  return is_proxy(lua, at);
}

void reset_environment(lua_State* lua, int function) {
  lua_getfield(lua, LUA_REGISTRYINDEX, kGlobalsKey);
  lua_getfield(lua, -1, "_G");
  lua_pushvalue(lua, -1);
  lua_replace(lua, LUA_GLOBALSINDEX);
  lua_setfenv(lua, function);
  lua_pop(lua, 1);
}

void set_protected_global(lua_State* lua, const char* name) {
  lua_getfield(lua, LUA_REGISTRYINDEX, kGlobalsKey);
  lua_pushstring(lua, name);
  lua_pushvalue(lua, -3);
  lua_rawset(lua, -3);
  lua_pop(lua, 2);
}

}  // namespace redis
