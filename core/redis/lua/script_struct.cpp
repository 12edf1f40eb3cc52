// struct: packs numbers and strings by a format (http://www.inf.puc-rio.br/~roberto/struct).
#include <algorithm>
#include <bit>
#include <climits>
#include <cstdint>
#include <optional>

#include "core/redis/lua/script_libraries.hpp"
#include "core/redis/lua/script_tables.hpp"

namespace redis {
namespace {

class Format {
 public:
  struct Item {
    char option = 0;
    std::size_t size = 0;
    std::size_t padding = 0;
  };

  Format(lua_State* lua, std::string_view text) : lua_(lua), rest_(text) {}

  // Returns the next item that occupies bytes. `before` is its offset, without padding.
  std::optional<Item> next(std::size_t before) {
    while (!rest_.empty()) {
      const char option = rest_.front();
      rest_.remove_prefix(1);
      switch (option) {
        case ' ':
          break;
        case '<':
        case '>':
          is_little_ = option == '<';
          break;
        case '!':
          align_ = number().value_or(8);
          if (align_ == 0 || !std::has_single_bit(align_)) luaL_error(lua_, "alignment is not a power of 2");
          break;
        default:
          return item_of(option, before);
      }
    }
    return std::nullopt;
  }
  bool is_little() const { return is_little_; }

 private:
  std::optional<std::size_t> number() {
    std::optional<std::size_t> number;
    for (; !rest_.empty() && rest_.front() >= '0' && rest_.front() <= '9'; rest_.remove_prefix(1)) {
      number = number.value_or(0) * 10 + static_cast<std::size_t>(rest_.front() - '0');
      if (*number > INT_MAX) luaL_error(lua_, "integral size overflow");
    }
    return number;
  }
  std::size_t size_of(char option) {
    switch (option) {
      case 'B':
      case 'b':
      case 'x':
        return 1;
      case 'H':
      case 'h':
        return 2;
      case 'f':
        return 4;
      case 'L':
      case 'l':
      case 'T':
      case 'd':
        return 8;
      case 's':
        return 0;
      case 'c':
        return number().value_or(1);
      case 'i':
      case 'I': {
        const auto size = number().value_or(4);
        if (size == 0 || size > 8) luaL_error(lua_, "integer size must be 1 to 8 bytes");
        return size;
      }
      default:
        luaL_error(lua_, "invalid format option '%c'", option);
        return 0;
    }
  }
  Item item_of(char option, std::size_t before) {
    Item item{option, size_of(option)};
    const auto align = option == 'c' || option == 's' ? 1 : std::min(item.size, align_);
    if (align > 1) item.padding = (align - before % align) % align;
    return item;
  }

  lua_State* lua_;
  std::string_view rest_;
  bool is_little_ = std::endian::native == std::endian::little;
  std::size_t align_ = 1;
};

void append_bits(std::string& out, std::uint64_t bits, std::size_t size, bool is_little) {
  for (std::size_t i = 0; i < size; ++i)
    out += static_cast<char>(bits >> (8 * (is_little ? i : size - 1 - i)));
}

std::uint64_t bits_of(std::string_view bytes, bool is_little) {
  std::uint64_t bits = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i)
    bits = bits << 8 | static_cast<std::uint8_t>(bytes[is_little ? bytes.size() - 1 - i : i]);
  return bits;
}

void append_text(lua_State* lua, std::string& out, const Format::Item& item, int argument) {
  const auto text = bytes_at(lua, argument);
  const auto size = item.size == 0 ? text.size() : item.size;
  luaL_argcheck(lua, text.size() >= size, argument, "string too short");
  out += text.substr(0, size);
  if (item.option == 's') out += '\0';
}

std::uint64_t integer_bits(double number) {
  constexpr double kMagnitudeMax = 18'446'744'073'709'551'616.0;
  if (!(number > -kMagnitudeMax / 2 && number < kMagnitudeMax)) return std::uint64_t{1} << 63;
  return number < 0 ? static_cast<std::uint64_t>(static_cast<std::int64_t>(number))
                    : static_cast<std::uint64_t>(number);
}

int struct_pack(lua_State* lua) {
  Format format(lua, bytes_at(lua, 1));
  std::string out;
  int argument = 2;
  while (const auto item = format.next(out.size())) {
    check_written(lua, out.size() + item->size);
    out.append(item->padding, '\0');
    if (item->option == 'x') {
      out += '\0';
    } else if (item->option == 'c' || item->option == 's') {
      append_text(lua, out, *item, argument++);
    } else {
      const double number = luaL_checknumber(lua, argument++);
      const auto bits = item->option == 'f'   ? std::bit_cast<std::uint32_t>(static_cast<float>(number))
                        : item->option == 'd' ? std::bit_cast<std::uint64_t>(number)
                                              : integer_bits(number);
      append_bits(out, bits, item->size, format.is_little());
    }
  }
  lua_pushlstring(lua, out.data(), out.size());
  return 1;
}

double number_from(const Format::Item& item, std::uint64_t bits) {
  if (item.option == 'f') return std::bit_cast<float>(static_cast<std::uint32_t>(bits));
  if (item.option == 'd') return std::bit_cast<double>(bits);
  if (item.option < 'a') return static_cast<double>(bits);
  const auto unused = 64 - 8 * item.size;
  return static_cast<double>(static_cast<std::int64_t>(bits << unused) >> unused);
}

// The previous number is the length of this string, and is not a result.
std::size_t pop_previous_size(lua_State* lua, int results) {
  if (results == 0 || lua_type(lua, -1) != LUA_TNUMBER) luaL_error(lua, "format `c0' needs a previous size");
  const double size = lua_tonumber(lua, -1);
  if (!(size >= 0 && size <= INT_MAX)) luaL_error(lua, "data string too short");
  lua_pop(lua, 1);
  return static_cast<std::size_t>(size);
}

int struct_unpack(lua_State* lua) {
  Format format(lua, bytes_at(lua, 1));
  const auto data = bytes_at(lua, 2);
  const auto from = luaL_optinteger(lua, 3, 1);
  luaL_argcheck(lua, from >= 1, 3, "offset must be 1 or greater");
  auto at = static_cast<std::size_t>(from) - 1;
  lua_settop(lua, 2);
  while (auto item = format.next(at)) {
    luaL_checkstack(lua, 2, "too many results");
    if (item->option == 'c' && item->size == 0) item->size = pop_previous_size(lua, lua_gettop(lua) - 2);
    at += item->padding;
    if (at > data.size() || item->size > data.size() - at) luaL_error(lua, "data string too short");
    auto bytes = data.substr(at, item->size);
    if (item->option == 's') {
      bytes = data.substr(at, data.find('\0', at) - at);
      if (at + bytes.size() == data.size()) luaL_error(lua, "unfinished string in data");
      ++at;
    }
    at += bytes.size();
    if (item->option == 'c' || item->option == 's') {
      lua_pushlstring(lua, bytes.data(), bytes.size());
    } else if (item->option != 'x') {
      lua_pushnumber(lua, number_from(*item, bits_of(bytes, format.is_little())));
    }
  }
  lua_pushnumber(lua, static_cast<double>(at + 1));
  return lua_gettop(lua) - 2;
}

int struct_size(lua_State* lua) {
  Format format(lua, bytes_at(lua, 1));
  std::size_t size = 0;
  while (const auto item = format.next(size)) {
    luaL_argcheck(lua, item->size != 0, 1, "variable-size format");
    size += item->padding + item->size;
  }
  lua_pushnumber(lua, static_cast<double>(size));
  return 1;
}

}  // namespace

void open_struct(lua_State* lua) {
  constexpr luaL_Reg kFunctions[] = {
      {"pack", struct_pack}, {"unpack", struct_unpack}, {"size", struct_size}, {nullptr, nullptr}};
  luaL_register(lua, "struct", kFunctions);
  lua_pop(lua, 1);
}

}  // namespace redis
