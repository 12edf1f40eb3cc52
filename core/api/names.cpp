#include <algorithm>
#include <array>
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
constexpr std::array<bool, 256> kIsPlain = [] {
  std::array<bool, 256> is_plain{};
  for (std::size_t c = 0x21; c < 0x7F; ++c) is_plain[c] = c != ',' && c != '=' && c != ':';
  return is_plain;
}();

// What an error may repeat: any bytes may have come, and the line goes to a terminal.
std::string printable(std::string_view name) {
  std::string out;
  for (const char c : name.substr(0, 64)) out += c < 0x20 || c > 0x7E ? '?' : c;
  return name.size() > 64 ? out + "..." : out;
}

}  // namespace

Checked<> check_name(std::string_view name) {
  constexpr std::size_t bytes_max = Limits{}.name_bytes;
  if (name.empty()) return refusal(Code::name_empty);
  const auto wrong = [&](Code code, const auto&... more) { return refusal(code, printable(name), more...); };
  if (name.size() > bytes_max) return wrong(Code::name_too_long, name.size(), bytes_max);
  if (name.front() == '-') return wrong(Code::name_begins_with_dash);
  if (name.front() == '/') return wrong(Code::name_begins_with_slash);
  if (name.back() == '/') return wrong(Code::name_ends_in_slash);
  if (name.find("//") != std::string_view::npos) return wrong(Code::name_has_empty_part);
  const auto is_plain = [](char c) { return kIsPlain[static_cast<unsigned char>(c)]; };
  if (std::all_of(name.begin(), name.end(), is_plain)) return base::Done{};
  for (std::string_view rest = name; !rest.empty();) {
    const auto point = base::first_code_point(rest);
    if (point.bytes == 0) return wrong(Code::name_not_utf8);
    if (breaks_a_line(point.value)) return wrong(Code::name_has_control);
    if (point.value == ' ') return wrong(Code::name_has_space);
    if (point.value == ',' || point.value == '=' || point.value == ':')
      return wrong(Code::name_has_separator, rest.substr(0, 1));
    rest.remove_prefix(point.bytes);
  }
  return base::Done{};
}

bool is_finished(std::string_view state) {
  return state == "done" || state == "failed" || state == "lost";
}

}  // namespace lock
