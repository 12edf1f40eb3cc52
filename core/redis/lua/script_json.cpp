// cjson 2.1 (https://www.kyne.com.au/~mark/software/lua-cjson-manual.html).
// core/redis/README.md explains why neither lua-cjson nor nlohmann_json is used.
#include <algorithm>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <lua5.1/lauxlib.h>
#include <lua5.1/lua.h>
#include <new>
#include <rapidjson/error/en.h>
#include <rapidjson/memorystream.h>
#include <rapidjson/reader.h>
#include <utility>
#include <vector>

#include "core/redis/lua/script_libraries.hpp"
#include "core/redis/lua/script_tables.hpp"

namespace redis {
namespace {

// A switch is 0 or 1.
struct JsonSettings {
  int encode_depth = kNestedMax;
  int decode_depth = kNestedMax;
  int precision = 14;
  int invalid_numbers = 0;  // the index in kInvalidNumbers
  int converts_sparse = 0;
  int sparse_ratio = 2;
  int sparse_safe = 10;
  int keeps_buffer = 1;  // has no effect
};
constexpr const char* kInvalidNumbers[] = {"off", "on", "null", nullptr};
constexpr const char* kSwitch[] = {"off", "on", nullptr};
constexpr const char* kJsonSettingsKey = "cjson";

// Every function of the library has the settings as its upvalue.
JsonSettings& json_settings(lua_State* lua) {
  return *static_cast<JsonSettings*>(lua_touserdata(lua, lua_upvalueindex(1)));
}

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

void write_number(lua_State* lua, std::string& out, double number) {
  const auto& settings = json_settings(lua);
  if (!std::isfinite(number)) {
    if (settings.invalid_numbers == 0) luaL_error(lua, "Cannot serialise number: must not be NaN or Inf");
    out += settings.invalid_numbers == 2 ? "null" : std::isnan(number) ? "nan" : number < 0 ? "-inf" : "inf";
    return;
  }
  char digits[32];
  out.append(digits, static_cast<std::size_t>(
                         std::snprintf(digits, sizeof digits, "%.*g", settings.precision, number)));
}

void write_key(lua_State* lua, std::string& out) {
  if (lua_type(lua, -2) != LUA_TNUMBER && lua_type(lua, -2) != LUA_TSTRING)
    luaL_error(lua, "Cannot serialise %s: table key must be a number or string", luaL_typename(lua, -2));
  // The key is copied, because converting a number to a string in place would confuse lua_next.
  lua_pushvalue(lua, -2);
  write_text(out, bytes_at(lua, -1));
  lua_pop(lua, 1);
  out += ':';
}

void write_json(lua_State* lua, std::string& out, int depth);

void write_table(lua_State* lua, std::string& out, int depth) {
  const auto& settings = json_settings(lua);
  if (depth > std::min(settings.encode_depth, kNestedMax))
    luaL_error(lua, "Cannot serialise, excessive nesting (%d)", depth);
  luaL_checkstack(lua, 4, "table nested too deeply");
  const auto keys = keys_of_table(lua);
  const bool is_sparse = keys.are_indexes && settings.sparse_ratio > 0 &&
                         keys.greatest > settings.sparse_safe &&
                         keys.greatest > std::int64_t{settings.sparse_ratio} * keys.count;
  if (is_sparse && settings.converts_sparse == 0)
    luaL_error(lua, "Cannot serialise table: excessively sparse array");
  if (keys.are_indexes && keys.count > 0 && !is_sparse) {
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
      return write_number(lua, out, lua_tonumber(lua, -1));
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
    const int depth_max = std::min(json_settings(lua_).decode_depth, kNestedMax);
    if (std::ssize(open_) >= depth_max)
      luaL_error(lua_, "Found too many nested data structures (%d)", depth_max + 1);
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

// These two change a setting unless the argument is nil, and push its value.
void number_setting(lua_State* lua, int argument, int& setting, int least, int most = INT_MAX) {
  if (!lua_isnil(lua, argument)) {
    const auto number = luaL_checkinteger(lua, argument);
    if (number < least || number > most)
      luaL_argerror(lua, argument, lua_pushfstring(lua, "expected integer between %d and %d", least, most));
    setting = static_cast<int>(number);
  }
  lua_pushinteger(lua, setting);
}

void switch_setting(lua_State* lua, int argument, int& setting, const char* const* names) {
  if (lua_isboolean(lua, argument)) {
    setting = lua_toboolean(lua, argument);
  } else if (!lua_isnil(lua, argument)) {
    setting = luaL_checkoption(lua, argument, nullptr, names);
  }
  setting > 1 ? lua_pushstring(lua, names[setting]) : lua_pushboolean(lua, setting);
}

template <int JsonSettings::*kSetting, int kMost = INT_MAX>
int json_number(lua_State* lua) {
  lua_settop(lua, 1);
  number_setting(lua, 1, json_settings(lua).*kSetting, 1, kMost);
  return 1;
}

template <int JsonSettings::*kSetting, const char* const* kNames>
int json_switch(lua_State* lua) {
  lua_settop(lua, 1);
  switch_setting(lua, 1, json_settings(lua).*kSetting, kNames);
  return 1;
}

int json_sparse_array(lua_State* lua) {
  auto& settings = json_settings(lua);
  lua_settop(lua, 3);
  switch_setting(lua, 1, settings.converts_sparse, kSwitch);
  number_setting(lua, 2, settings.sparse_ratio, 0);
  number_setting(lua, 3, settings.sparse_safe, 0);
  return 3;
}

}  // namespace

void reset_cjson(lua_State* lua) {
  lua_getfield(lua, LUA_REGISTRYINDEX, kJsonSettingsKey);
  *static_cast<JsonSettings*>(lua_touserdata(lua, -1)) = {};
  lua_pop(lua, 1);
}

void open_cjson(lua_State* lua) {
  constexpr luaL_Reg kFunctions[] = {
      {"encode", json_encode},
      {"decode", json_decode},
      {"encode_max_depth", json_number<&JsonSettings::encode_depth>},
      {"decode_max_depth", json_number<&JsonSettings::decode_depth>},
      {"encode_number_precision", json_number<&JsonSettings::precision, 14>},
      {"encode_invalid_numbers", json_switch<&JsonSettings::invalid_numbers, kInvalidNumbers>},
      {"encode_keep_buffer", json_switch<&JsonSettings::keeps_buffer, kSwitch>},
      {"encode_sparse_array", json_sparse_array},
      {nullptr, nullptr}};
  new (lua_newuserdata(lua, sizeof(JsonSettings))) JsonSettings();
  lua_pushvalue(lua, -1);
  lua_setfield(lua, LUA_REGISTRYINDEX, kJsonSettingsKey);
  luaI_openlib(lua, "cjson", kFunctions, 1);
  lua_pushlightuserdata(lua, nullptr);
  lua_setfield(lua, -2, "null");
  lua_pop(lua, 1);
}

}  // namespace redis
