// cmsgpack: Lua values as MessagePack (https://github.com/msgpack/msgpack/blob/master/spec.md).
#include <array>
#include <bit>
#include <cstdint>

#include "core/redis/lua/script_libraries.hpp"
#include "core/redis/lua/script_tables.hpp"

namespace redis {
namespace {

constexpr int kPackedNestedMax = 16;  // deeper tables become nil, as in Redis

void put_number(std::string& out, std::uint64_t number, int bytes) {
  for (int i = bytes - 1; i >= 0; --i) out += static_cast<char>(number >> (8 * i));
}

// `kinds` are the type bytes for a length of one, two and four bytes. The first is 0 if that form does not
// exist.
void put_head(std::string& out, std::size_t number, std::array<int, 3> kinds) {
  const int i = number < 256 && kinds[0] != 0 ? 0 : number < 65'536 ? 1 : 2;
  out += static_cast<char>(kinds[static_cast<std::size_t>(i)]);
  put_number(out, number, 1 << i);
}

void pack_integer(std::string& out, std::int64_t number) {
  if (number >= -32 && number < 128) return put_number(out, static_cast<std::uint64_t>(number), 1);
  const auto bits = static_cast<std::uint64_t>(number);
  int i = 0;
  if (number >= 0) {
    while (i < 3 && bits >> (8 << i) != 0) ++i;
  } else {
    while (i < 3 && number < -(std::int64_t{1} << ((8 << i) - 1))) ++i;
  }
  out += static_cast<char>((number >= 0 ? 0xCC : 0xD0) + i);
  put_number(out, bits, 1 << i);
}

void pack_number(std::string& out, double number) {
  constexpr double kMagnitudeMax = 9'223'372'036'854'775'808.0;
  if (std::floor(number) == number && number >= -kMagnitudeMax && number < kMagnitudeMax)
    return pack_integer(out, static_cast<std::int64_t>(number));
  if (static_cast<double>(static_cast<float>(number)) == number) {
    out += '\xCA';
    return put_number(out, std::bit_cast<std::uint32_t>(static_cast<float>(number)), 4);
  }
  out += '\xCB';
  put_number(out, std::bit_cast<std::uint64_t>(number), 8);
}

void pack(lua_State* lua, std::string& out, int depth);

void pack_table(lua_State* lua, std::string& out, int depth) {
  luaL_checkstack(lua, 4, "table nested too deeply");
  const auto keys = keys_of_table(lua);
  const auto count = static_cast<std::size_t>(keys.count);
  const bool is_list = keys.are_indexes && keys.greatest == keys.count;
  if (count < 16) {
    out += static_cast<char>((is_list ? 0x90 : 0x80) + keys.count);
  } else {
    put_head(out, count, is_list ? std::array{0, 0xDC, 0xDD} : std::array{0, 0xDE, 0xDF});
  }
  if (is_list) {
    for (int i = 1; i <= keys.greatest; ++i) {
      lua_rawgeti(lua, -1, i);
      pack(lua, out, depth);
      lua_pop(lua, 1);
    }
    return;
  }
  lua_pushnil(lua);
  while (lua_next(lua, -2) != 0) {
    lua_pushvalue(lua, -2);
    pack(lua, out, depth);
    lua_pop(lua, 1);
    pack(lua, out, depth);
    lua_pop(lua, 1);
  }
}

// Encodes the value on top of the stack, and leaves it there.
void pack(lua_State* lua, std::string& out, int depth) {
  check_written(lua, out.size());
  switch (lua_type(lua, -1)) {
    case LUA_TSTRING: {
      const auto text = bytes_at(lua, -1);
      if (text.size() < 32) {
        out += static_cast<char>(0xA0 + text.size());
      } else {
        put_head(out, text.size(), {0xD9, 0xDA, 0xDB});
      }
      out += text;
      return;
    }
    case LUA_TNUMBER:
      return pack_number(out, lua_tonumber(lua, -1));
    case LUA_TBOOLEAN:
      out += lua_toboolean(lua, -1) != 0 ? '\xC3' : '\xC2';
      return;
    case LUA_TTABLE:
      if (depth < kPackedNestedMax) return pack_table(lua, out, depth + 1);
      break;
    default:
      break;
  }
  out += '\xC0';
}

int msgpack_pack(lua_State* lua) {
  const int count = lua_gettop(lua);
  if (count == 0) return luaL_argerror(lua, 0, "MessagePack pack needs input.");
  std::string out;
  for (int i = 1; i <= count; ++i) {
    lua_pushvalue(lua, i);
    pack(lua, out, 0);
    lua_pop(lua, 1);
  }
  lua_pushlstring(lua, out.data(), out.size());
  return 1;
}

class Unpacker {
 public:
  Unpacker(lua_State* lua, std::string_view input) : lua_(lua), input_(input) {}

  std::size_t left() const { return input_.size(); }

  // Pushes the next value.
  void value(int depth = 0) {
    ScriptBudget::of(lua_).check();
    if (depth > kNestedMax)
      stop_script(
          lua_, "MessagePack data nested too deeply: the limit is " + std::to_string(kNestedMax) + " levels");
    luaL_checkstack(lua_, 4, "MessagePack data nested too deeply");
    const auto head = static_cast<std::uint8_t>(take(1).front());
    if (head < 0x80 || head >= 0xE0) return lua_pushnumber(lua_, static_cast<std::int8_t>(head));
    if (head < 0x90) return map(head & 15, depth);
    if (head < 0xA0) return list(head & 15, depth);
    if (head < 0xC0) return text(head & 31);
    switch (head) {
      case 0xC0:
        return lua_pushnil(lua_);
      case 0xC2:
      case 0xC3:
        return lua_pushboolean(lua_, head & 1);
      case 0xC4:
      case 0xC5:
      case 0xC6:
        return text(number(1 << (head - 0xC4)));
      case 0xCA:
        return lua_pushnumber(lua_, std::bit_cast<float>(static_cast<std::uint32_t>(number(4))));
      case 0xCB:
        return lua_pushnumber(lua_, std::bit_cast<double>(number(8)));
      case 0xCC:
      case 0xCD:
      case 0xCE:
      case 0xCF:
        return lua_pushnumber(lua_, static_cast<double>(number(1 << (head - 0xCC))));
      case 0xD0:
      case 0xD1:
      case 0xD2:
      case 0xD3:
        return lua_pushnumber(lua_, static_cast<double>(signed_number(1 << (head - 0xD0))));
      case 0xD9:
      case 0xDA:
      case 0xDB:
        return text(number(1 << (head - 0xD9)));
      case 0xDC:
      case 0xDD:
        return list(number(2 << (head - 0xDC)), depth);
      case 0xDE:
      case 0xDF:
        return map(number(2 << (head - 0xDE)), depth);
      default:
        luaL_error(lua_, "Bad data format in input.");
    }
  }

 private:
  std::string_view take(std::size_t bytes) {
    if (bytes > input_.size()) luaL_error(lua_, "Missing bytes in input.");
    const auto taken = input_.substr(0, bytes);
    input_.remove_prefix(bytes);
    return taken;
  }
  std::uint64_t number(int bytes) {
    std::uint64_t number = 0;
    for (const char c : take(static_cast<std::size_t>(bytes)))
      number = number << 8 | static_cast<std::uint8_t>(c);
    return number;
  }
  std::int64_t signed_number(int bytes) {
    const int unused = 64 - 8 * bytes;
    return static_cast<std::int64_t>(number(bytes) << unused) >> unused;
  }
  void text(std::uint64_t size) {
    const auto bytes = take(size);
    lua_pushlstring(lua_, bytes.data(), bytes.size());
  }
  void list(std::uint64_t count, int depth) {
    lua_newtable(lua_);
    for (std::uint64_t i = 1; i <= count; ++i) {
      value(depth + 1);
      lua_rawseti(lua_, -2, static_cast<int>(i));
    }
  }
  void map(std::uint64_t count, int depth) {
    lua_newtable(lua_);
    for (std::uint64_t i = 0; i < count; ++i) {
      value(depth + 1);
      value(depth + 1);
      if (lua_isnil(lua_, -2)) luaL_error(lua_, "Bad data format in input.");
      lua_rawset(lua_, -3);
    }
  }

  lua_State* lua_;
  std::string_view input_;
};

// Returns each value in the string as a separate result.
int msgpack_unpack(lua_State* lua) {
  Unpacker unpacker(lua, bytes_at(lua, 1));
  lua_settop(lua, 1);
  while (unpacker.left() > 0) unpacker.value();
  return lua_gettop(lua) - 1;
}

// Returns the offset after at most `limit` values, or -1 at the end of the string, and then those values.
int unpack_from(lua_State* lua, int limit, int offset) {
  const auto input = bytes_at(lua, 1);
  if (limit == 0 && offset == 0) return msgpack_unpack(lua);
  if (offset < 0 || limit < 0)
    return luaL_error(lua, "Invalid request to unpack with offset of %d and limit of %d.", offset, limit);
  if (offset > std::ssize(input))
    return luaL_error(lua, "Start offset %d greater than input length %d.", offset,
                      static_cast<int>(input.size()));
  Unpacker unpacker(lua, input.substr(static_cast<std::size_t>(offset)));
  lua_settop(lua, 1);
  for (; limit > 0 && unpacker.left() > 0; --limit) unpacker.value();
  lua_pushnumber(lua, unpacker.left() == 0 ? -1 : static_cast<double>(input.size() - unpacker.left()));
  lua_replace(lua, 1);
  return lua_gettop(lua);
}

int msgpack_unpack_one(lua_State* lua) {
  return unpack_from(lua, 1, luaL_optint(lua, 2, 0));
}

int msgpack_unpack_limit(lua_State* lua) {
  const int limit = luaL_checkint(lua, 2);
  return unpack_from(lua, limit, luaL_optint(lua, 3, 0));
}

}  // namespace

void open_cmsgpack(lua_State* lua) {
  constexpr luaL_Reg kFunctions[] = {{"pack", msgpack_pack},
                                     {"unpack", msgpack_unpack},
                                     {"unpack_one", msgpack_unpack_one},
                                     {"unpack_limit", msgpack_unpack_limit},
                                     {nullptr, nullptr}};
  luaL_register(lua, "cmsgpack", kFunctions);
  lua_pop(lua, 1);
}

}  // namespace redis
