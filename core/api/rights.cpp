#include "core/api/rights.hpp"

#include <array>

#include "core/api/keys.hpp"
#include "core/api/types.hpp"
#include "core/base/utf8.hpp"

namespace lock {
namespace {

constexpr std::array<const char*, kRightMax> kRightNames = {"see", "lock", "write", "break", "administer"};

// Requires a pattern that ends in `*`.
std::string_view prefix_of(std::string_view pattern) {
  return pattern.substr(0, pattern.size() - 1);
}

}  // namespace

const char* name_of(Right right) {
  return kRightNames.at(static_cast<std::size_t>(right) - 1);
}

std::optional<Right> right_of(std::string_view word) {
  for (std::uint8_t i = 0; i < kRightMax; ++i) {
    if (word == kRightNames[i]) return static_cast<Right>(i + 1);
  }
  return std::nullopt;
}

std::string to_string(Rights rights) {
  std::string text;
  for (std::uint8_t i = 1; i <= kRightMax; ++i) {
    const auto right = static_cast<Right>(i);
    if (rights.has(right)) text += (text.empty() ? "" : ", ") + std::string(name_of(right));
  }
  return text;
}

// A key may contain any bytes, but a pattern must be printable, because people type and read it.
Checked<> check_key_pattern(std::string_view pattern) {
  constexpr std::size_t kBytesMax = 256;
  for (auto rest = pattern; !rest.empty() && pattern.size() <= kBytesMax;) {
    const auto point = base::first_code_point(rest);
    if (point.bytes == 0 || base::is_control(point.value)) break;
    rest.remove_prefix(point.bytes);
    if (rest.empty()) return base::Done{};
  }
  return refusal(Code::bad_key_pattern, kBytesMax);
}

Checked<> check_pattern(std::string_view pattern) {
  if (is_scoped(pattern)) return check_key_pattern(pattern.substr(kKeyScope.size()));
  if (!pattern.ends_with('*')) return check_name(pattern);
  auto prefix = prefix_of(pattern);
  if (prefix.empty()) return base::Done{};
  if (prefix.back() == '/') prefix.remove_suffix(1);
  return check_name(prefix);
}

// The only name pattern that covers a key is `*`.
bool covers(std::string_view pattern, std::string_view name) {
  if (pattern != "*" && is_scoped(pattern) != is_scoped(name)) return false;
  return pattern.ends_with('*') ? name.starts_with(prefix_of(pattern)) : name == pattern;
}

bool covers_all(std::string_view pattern, std::string_view other) {
  if (!other.ends_with('*')) return covers(pattern, other);
  if (pattern != "*" && is_scoped(pattern) != is_scoped(other)) return false;
  return pattern.ends_with('*') && prefix_of(other).starts_with(prefix_of(pattern));
}

}  // namespace lock
