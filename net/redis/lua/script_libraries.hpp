// What scripts find beside Lua's own libraries, as in Redis 7: cjson, cmsgpack, struct and bit.
#pragma once

struct lua_State;

namespace net::redis {

// Each sets the global variable of that name.
void open_cjson(lua_State* lua);
void open_cmsgpack(lua_State* lua);
void open_struct(lua_State* lua);
// To be called once `string` and `table` are there.
void guard_libraries(lua_State* lua);

}  // namespace net::redis
