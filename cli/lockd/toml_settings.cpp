#include "cli/lockd/toml_settings.hpp"

#include <algorithm>
#include <optional>
#define TOML_EXCEPTIONS 0
#define TOML_ENABLE_FORMATTERS 0
#include <toml++/toml.h>

namespace lockd {
namespace {

void append_utf8(std::string& text, char32_t point) {
  const auto tail = [&](int shift) { text += static_cast<char>(0x80 | (point >> shift & 0x3f)); };
  if (point < 0x80) {
    text += static_cast<char>(point);
  } else if (point < 0x800) {
    text += static_cast<char>(0xc0 | point >> 6);
    tail(0);
  } else if (point < 0x10000) {
    text += static_cast<char>(0xe0 | point >> 12);
    tail(6), tail(0);
  } else {
    text += static_cast<char>(0xf0 | point >> 18);
    tail(12), tail(6), tail(0);
  }
}

// Without its byte-order mark. A lone surrogate becomes U+FFFD.
std::string from_utf16(std::string_view file, bool big_endian) {
  std::string text;
  char32_t high = 0;
  for (std::size_t at = 0; at + 1 < file.size(); at += 2) {
    const auto first = static_cast<unsigned char>(file[at]),
               second = static_cast<unsigned char>(file[at + 1]);
    const char32_t unit = big_endian ? first << 8 | second : second << 8 | first;
    const bool is_low = unit >= 0xdc00 && unit < 0xe000;
    if (high != 0) append_utf8(text, is_low ? 0x10000 + ((high - 0xd800) << 10) + (unit - 0xdc00) : 0xfffd);
    const bool is_paired = high != 0 && is_low;
    high = unit >= 0xd800 && unit < 0xdc00 ? unit : 0;
    if (high == 0 && !is_paired) append_utf8(text, is_low ? 0xfffd : unit);
  }
  return text;
}

// Of a scalar, which stands on one line. toml++ counts columns in code points, from 1.
std::string_view as_written(std::string_view text, const toml::source_region& place) {
  for (toml::source_index line = 1; line < place.begin.line; ++line) text.remove_prefix(text.find('\n') + 1);
  const auto byte_at = [&](toml::source_index column) {
    std::size_t at = 0;
    for (toml::source_index point = 1; point < column && at < text.size(); ++point) {
      do ++at;
      while (at < text.size() && (text[at] & 0xc0) == 0x80);
    }
    return at;
  };
  const auto begin = byte_at(place.begin.column);
  return text.substr(begin, byte_at(place.end.column) - begin);
}

std::optional<TomlError> add_value(std::string_view text, const toml::node& node, Setting& setting) {
  if (const auto* array = node.as_array()) {
    for (const auto& element : *array) {
      if (element.is_array() || element.is_table())
        return TomlError{element.source().begin.line,
                         setting.name + ": a list has texts only, such as [\"a:7101\", \"b:7101\"]"};
      add_value(text, element, setting);
    }
    return std::nullopt;
  }
  const auto* words = node.as_string();
  setting.values.emplace_back(words ? std::string_view(words->get()) : as_written(text, node.source()));
  return std::nullopt;
}

std::optional<TomlError> add_settings(std::string_view text, const toml::table& table, bool is_top,
                                      std::vector<Setting>& settings) {
  for (const auto& [key, node] : table) {
    Setting setting{std::string(key.str()), {}, key.source().begin.line};
    if (node.is_table() || node.is_array_of_tables()) {
      if (is_top && setting.name == "default" && node.is_table()) continue;
      return TomlError{setting.line, "there is no table [" + setting.name +
                                         "]: settings stand by themselves, above any [...]"};
    }
    if (auto wrong = add_value(text, node, setting)) return wrong;
    settings.push_back(std::move(setting));
  }
  return std::nullopt;
}

// toml++ tells what it was parsing first, and of a missing quote that the line's end may not be in a text.
std::string reworded_toml(std::string_view description) {
  if (description.find("control characters") != std::string_view::npos) return "a text has no closing quote";
  if (description.find("utf-8") != std::string_view::npos) return "this is no UTF-8: save the file as that";
  if (description.find("determine value type") != std::string_view::npos)
    return "the value is neither a text in quotes, nor a number, true or false";
  const auto colon =
      description.starts_with("Error while parsing ") ? description.find(": ") : std::string_view::npos;
  return std::string(colon == std::string_view::npos ? description : description.substr(colon + 2));
}

}  // namespace

std::string to_utf8(std::string_view file) {
  if (file.starts_with("\xff\xfe")) return from_utf16(file.substr(2), false);
  if (file.starts_with("\xfe\xff")) return from_utf16(file.substr(2), true);
  if (file.starts_with("\xef\xbb\xbf")) file.remove_prefix(3);
  std::string text(file);
  if (text.find('\n') == std::string::npos) std::ranges::replace(text, '\r', '\n');
  return text;
}

base::Variant<std::vector<Setting>, TomlError> parse_toml(std::string_view text) {
  const auto parsed = toml::parse(text);
  if (!parsed)
    return TomlError{parsed.error().source().begin.line, reworded_toml(parsed.error().description())};
  const auto& top = parsed.table();
  std::vector<Setting> settings;
  if (auto wrong = add_settings(text, top, true, settings)) return *wrong;
  const auto* below = top["default"].as_table();
  if (!below) return settings;
  if (auto wrong = add_settings(text, *below, false, settings)) return *wrong;
  return settings;
}

}  // namespace lockd
