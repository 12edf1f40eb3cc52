#include <cstddef>

#include "core/api/limits.hpp"
#include "core/api/types.hpp"
#include "core/base/utf8.hpp"

namespace lock {
namespace {

// Controls C0 and C1, DEL, and the separators of lines and paragraphs: they would break a line of output.
bool breaks_a_line(std::uint32_t point) {
  return base::is_control(point) || point == 0x2028 || point == 0x2029;
}

// Most of most names: printable, no space, and no ',' '=' ':'.
bool is_plain(char c) {
  return c > 0x20 && c < 0x7F && c != ',' && c != '=' && c != ':';
}

// What an error may repeat: any bytes may have come, and the line goes to a terminal.
std::string quoted(std::string_view name) {
  std::string out = "'";
  for (const char c : name.substr(0, 64)) out += c < 0x20 || c > 0x7E ? '?' : c;
  return out + (name.size() > 64 ? "...'" : "'");
}

base::Error wrong(std::string_view name, const std::string& what) {
  return base::Error{"bad name " + quoted(name) + ": " + what};
}

}  // namespace

base::Status check_name(std::string_view name) {
  constexpr std::size_t bytes_max = Limits{}.name_bytes;
  if (name.empty()) return base::Error{"bad name '': it is empty; write 1 to 256 bytes, such as jobs/42"};
  if (name.size() > bytes_max) {
    return wrong(name,
                 "it has " + std::to_string(name.size()) + " bytes; at most " + std::to_string(bytes_max));
  }
  if (name.front() == '-') return wrong(name, "it begins with '-'; begin with a letter or a digit");
  if (name.front() == '/') return wrong(name, "it begins with '/'; leave that out");
  if (name.back() == '/') return wrong(name, "it ends in '/'; leave that out");
  if (name.find("//") != std::string_view::npos)
    return wrong(name, "it has an empty part; write one '/' at a time");
  for (std::string_view rest = name; !rest.empty();) {
    if (is_plain(rest.front())) {
      rest.remove_prefix(1);
      continue;
    }
    const auto point = base::first_code_point(rest);
    if (point.bytes == 0) return wrong(name, "it is not valid UTF-8");
    if (breaks_a_line(point.value)) return wrong(name, "it has a control character; write printable text");
    if (point.value == ' ') return wrong(name, "it has a space; write '-' or '_' instead");
    if (point.value == ',' || point.value == '=' || point.value == ':') {
      return wrong(name,
                   std::string("it has a '") + static_cast<char>(point.value) + "'; leave out ',' '=' ':'");
    }
    rest.remove_prefix(point.bytes);
  }
  return base::Done{};
}

}  // namespace lock
