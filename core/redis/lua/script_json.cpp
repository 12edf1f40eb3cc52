// cjson 2.1 (https://www.kyne.com.au/~mark/software/lua-cjson-manual.html), without its settings.
// core/redis/README.md explains why neither lua-cjson nor nlohmann_json is used.
#include <cstdio>
#include <cstdlib>
#include <lua5.1/lauxlib.h>
#include <lua5.1/lua.h>
#include <rapidjson/error/en.h>
#include <rapidjson/memorystream.h>
#include <rapidjson/reader.h>
#include <utility>
#include <vector>

#include "core/redis/lua/script_libraries.hpp"
#include "core/redis/lua/script_tables.hpp"

namespace redis {
namespace {

void write_text(std::string& out, std::string_view text) {
  constexpr std::string_view kEscaped = "\"\\/\b\f\n\r\t", kLetters = "\"\\/bfnrt";
  out += '"';
  for (const char c : text) {
    const auto at = kEscaped.find(c);
    if (at != std::string_view::npos) {
      out += '\\';
      out += kLetters[at];
    } else if (static_cast<unsigned char>(c) < 0x20 || c == 0x7F) {
      char code[8];
      out.append(code, static_cast<std::size_t>(std::snprintf(code, sizeof code, "\\u%04x", c)));
    } else {
      out += c;
    }
  }
  out += '"';
}

void write_number(std::string& out, double number) {
  char digits[32];
  out.append(digits, static_cast<std::size_t>(std::snprintf(digits, sizeof digits, "%.14g", number)));
}

void write_key(lua_State* lua, std::string& out) {
  if (lua_type(lua, -2) != LUA_TNUMBER && lua_type(lua, -2) != LUA_TSTRING)
    luaL_error(lua, "Cannot serialise table: table key must be a number or string");
  // The key is copied, because converting a number to a string in place would confuse lua_next.
  lua_pushvalue(lua, -2);
  write_text(out, bytes_at(lua, -1));
  lua_pop(lua, 1);
  out += ':';
}

void write_json(lua_State* lua, std::string& out, int depth);

void write_table(lua_State* lua, std::string& out, int depth) {
  if (depth > kNestedMax) luaL_error(lua, "Cannot serialise, excessive depth (%d)", depth);
  luaL_checkstack(lua, 4, "table nested too deeply");
  const auto keys = keys_of_table(lua);
  if (keys.are_indexes && keys.count > 0) {
    constexpr int kSparse = 10;
    if (keys.greatest > kSparse && keys.greatest > 2 * keys.count)
      luaL_error(lua, "Cannot serialise table: excessively sparse array");
    for (int i = 1; i <= keys.greatest; ++i) {
      out += i == 1 ? '[' : ',';
      lua_rawgeti(lua, -1, i);
      write_json(lua, out, depth);
      lua_pop(lua, 1);
    }
    out += ']';
    return;
  }
  out += '{';
  bool is_first = true;
  lua_pushnil(lua);
  while (lua_next(lua, -2) != 0) {
    if (!std::exchange(is_first, false)) out += ',';
    write_key(lua, out);
    write_json(lua, out, depth);
    lua_pop(lua, 1);
  }
  out += '}';
}

// Encodes the value on top of the stack, and leaves it there.
void write_json(lua_State* lua, std::string& out, int depth) {
  check_written(lua, out.size());
  switch (lua_type(lua, -1)) {
    case LUA_TSTRING:
      return write_text(out, bytes_at(lua, -1));
    case LUA_TNUMBER:
      if (!std::isfinite(lua_tonumber(lua, -1)))
        luaL_error(lua, "Cannot serialise number: must not be NaN or Infinity");
      return write_number(out, lua_tonumber(lua, -1));
    case LUA_TBOOLEAN:
      out += lua_toboolean(lua, -1) != 0 ? "true" : "false";
      return;
    case LUA_TTABLE:
      return write_table(lua, out, depth + 1);
    case LUA_TLIGHTUSERDATA:
    case LUA_TNIL:
      out += "null";
      return;
    default:
      luaL_error(lua, "Cannot serialise %s: type not supported", luaL_typename(lua, -1));
  }
}

int json_encode(lua_State* lua) {
  luaL_argcheck(lua, lua_gettop(lua) == 1, 1, "expected 1 argument");
  std::string out;
  write_json(lua, out, 0);
  lua_pushlstring(lua, out.data(), out.size());
  return 1;
}

// Leaves the decoded value on top of the stack. Meanwhile the stack holds the open containers.
class JsonTables : public rapidjson::BaseReaderHandler<rapidjson::UTF8<>, JsonTables> {
 public:
  explicit JsonTables(lua_State* lua) : lua_(lua) {}

  bool Null() {
    lua_pushlightuserdata(lua_, nullptr);
    return put();
  }
  bool Bool(bool value) {
    lua_pushboolean(lua_, value);
    return put();
  }
  bool RawNumber(const char* text, rapidjson::SizeType size, bool) {
    lua_pushnumber(lua_, std::strtod(std::string(text, size).c_str(), nullptr));
    return put();
  }
  bool String(const char* text, rapidjson::SizeType size, bool) {
    lua_pushlstring(lua_, text, size);
    return put();
  }
  bool Key(const char* text, rapidjson::SizeType size, bool) {
    lua_pushlstring(lua_, text, size);
    return true;
  }
  bool StartObject() { return open(kObject); }
  bool StartArray() { return open(0); }
  bool EndObject(rapidjson::SizeType) { return close(); }
  bool EndArray(rapidjson::SizeType) { return close(); }

 private:
  static constexpr int kObject = -1;

  bool open(int last) {
    if (open_.size() >= static_cast<std::size_t>(kNestedMax))
      luaL_error(lua_, "Found too many nested data structures (%d)", kNestedMax + 1);
    luaL_checkstack(lua_, 4, "JSON nested too deeply");
    lua_newtable(lua_);
    open_.push_back(last);
    return true;
  }
  bool close() {
    open_.pop_back();
    return put();
  }
  bool put() {
    // Keys that collide in Lua's hash tables make each value slower than the one before.
    ScriptBudget::of(lua_).check();
    if (open_.empty()) return true;
    open_.back() == kObject ? lua_rawset(lua_, -3) : lua_rawseti(lua_, -2, ++open_.back());
    return true;
  }

  lua_State* lua_;
  std::vector<int> open_;  // the last index of each open array, or kObject
};

int json_decode(lua_State* lua) {
  luaL_argcheck(lua, lua_gettop(lua) == 1, 1, "expected 1 argument");
  const auto text = bytes_at(lua, 1);
  rapidjson::MemoryStream stream(text.data(), text.size());
  rapidjson::Reader reader;
  JsonTables tables(lua);
  // RapidJSON's own conversion of numbers reads out of bounds on an exponent near INT_MIN.
  const auto result =
      reader.Parse<rapidjson::kParseIterativeFlag | rapidjson::kParseNumbersAsStringsFlag>(stream, tables);
  if (!result) {
    return luaL_error(lua, "%s at character %d", rapidjson::GetParseError_En(result.Code()),
                      static_cast<int>(result.Offset()) + 1);
  }
  return 1;
}

}  // namespace

void open_cjson(lua_State* lua) {
  constexpr luaL_Reg kFunctions[] = {{"encode", json_encode}, {"decode", json_decode}, {nullptr, nullptr}};
  luaL_register(lua, "cjson", kFunctions);
  lua_pushlightuserdata(lua, nullptr);
  lua_setfield(lua, -2, "null");
  lua_pop(lua, 1);
}

}  // namespace redis
