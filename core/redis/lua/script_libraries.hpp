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

}  // namespace redis
