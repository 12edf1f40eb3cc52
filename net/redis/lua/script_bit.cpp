// bit: whole numbers of 32 bits, as https://bitop.luajit.org has them.
#include <algorithm>
#include <bit>
#include <cstdint>
#include <functional>

#include "net/redis/lua/script_libraries.hpp"
#include "net/redis/lua/script_tables.hpp"

namespace net::redis {
namespace {

// What is beyond 32 bits is left out.
std::uint32_t bits_at(lua_State* lua, int at) {
  const double whole = std::nearbyint(luaL_checknumber(lua, at));
  const double rest = std::fmod(whole, 4'294'967'296.0);
  return std::isfinite(rest) ? static_cast<std::uint32_t>(static_cast<std::int64_t>(rest)) : 0;
}

int push_bits(lua_State* lua, std::uint32_t bits) {
  lua_pushnumber(lua, static_cast<std::int32_t>(bits));
  return 1;
}

template <class Combine>
int combined(lua_State* lua) {
  auto bits = bits_at(lua, 1);
  for (int i = 2; i <= lua_gettop(lua); ++i) bits = Combine()(bits, bits_at(lua, i));
  return push_bits(lua, bits);
}

template <std::uint32_t (*Shift)(std::uint32_t, int)>
int shifted(lua_State* lua) {
  const auto bits = bits_at(lua, 1);
  return push_bits(lua, Shift(bits, static_cast<int>(bits_at(lua, 2) & 31)));
}
std::uint32_t left(std::uint32_t bits, int by) {
  return bits << by;
}
std::uint32_t right(std::uint32_t bits, int by) {
  return bits >> by;
}
std::uint32_t right_signed(std::uint32_t bits, int by) {
  return static_cast<std::uint32_t>(static_cast<std::int32_t>(bits) >> by);
}
std::uint32_t rotated_left(std::uint32_t bits, int by) {
  return std::rotl(bits, by);
}
std::uint32_t rotated_right(std::uint32_t bits, int by) {
  return std::rotr(bits, by);
}

int same(lua_State* lua) {
  return push_bits(lua, bits_at(lua, 1));
}
int inverted(lua_State* lua) {
  return push_bits(lua, ~bits_at(lua, 1));
}
int swapped(lua_State* lua) {
  return push_bits(lua, __builtin_bswap32(bits_at(lua, 1)));
}

// A negative number of digits: capitals.
int in_hexadecimal(lua_State* lua) {
  auto bits = bits_at(lua, 1);
  const auto wanted = lua_isnoneornil(lua, 2) ? 8 : static_cast<std::int32_t>(bits_at(lua, 2));
  const char* digits = wanted < 0 ? "0123456789ABCDEF" : "0123456789abcdef";
  std::string text(static_cast<std::size_t>(std::min<std::int64_t>(std::abs(std::int64_t{wanted}), 8)), '0');
  for (auto digit = text.rbegin(); digit != text.rend(); ++digit, bits >>= 4) *digit = digits[bits & 15];
  lua_pushlstring(lua, text.data(), text.size());
  return 1;
}

}  // namespace

void open_bit(lua_State* lua) {
  constexpr luaL_Reg kFunctions[] = {{"tobit", same},
                                     {"bnot", inverted},
                                     {"band", combined<std::bit_and<>>},
                                     {"bor", combined<std::bit_or<>>},
                                     {"bxor", combined<std::bit_xor<>>},
                                     {"lshift", shifted<left>},
                                     {"rshift", shifted<right>},
                                     {"arshift", shifted<right_signed>},
                                     {"rol", shifted<rotated_left>},
                                     {"ror", shifted<rotated_right>},
                                     {"bswap", swapped},
                                     {"tohex", in_hexadecimal},
                                     {nullptr, nullptr}};
  luaL_register(lua, "bit", kFunctions);
  lua_pop(lua, 1);
}

}  // namespace net::redis
