// The libraries of Redis 7 that the project implements: cjson, cmsgpack and struct.
#pragma once

struct lua_State;

namespace redis {

// Each function sets the global variable of its library.
void open_cjson(lua_State* lua);
void open_cmsgpack(lua_State* lua);
void open_struct(lua_State* lua);
// Requires that `string`, `table` and `bit` are open.
void guard_libraries(lua_State* lua);
// Restores the default settings of `cjson`, so that a script that runs again starts from the same state.
void reset_cjson(lua_State* lua);

// Makes the global variables and all libraries read-only. Requires that they are open.
void protect_globals(lua_State* lua);
// Pops a value and assigns it to a global variable, which scripts can only read.
void set_protected_global(lua_State* lua, const char* name);
// Returns true for a table that protect_globals() has made read-only.
bool is_read_only(lua_State* lua, int at);
// Undoes what `setfenv` has done to the thread and to the script at this absolute index.
void reset_environment(lua_State* lua, int function);

}  // namespace redis
