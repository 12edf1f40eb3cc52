#include "core/json/limits.hpp"

#include <algorithm>

namespace bounded_json {
namespace {

// RapidJSON 1.1 overflows an int on a longer negative exponent, and uses the result as an array index.
constexpr std::size_t kExponentDigitsMax = 8;

// Returns the offset of the quote that closes the string opened at `at`, or an offset past the text.
std::size_t end_of_string(std::string_view text, std::size_t at) {
  for (++at; at < text.size() && text[at] != '"'; ++at) {
    if (text[at] == '\\') ++at;
  }
  return at;
}

// `minus` is the offset of a minus sign outside strings.
bool starts_long_exponent(std::string_view text, std::size_t minus) {
  if (minus == 0 || (text[minus - 1] != 'e' && text[minus - 1] != 'E')) return false;
  const auto digits = text.substr(minus + 1, kExponentDigitsMax + 1);
  return digits.size() > kExponentDigitsMax && digits.find_first_not_of("0123456789") == digits.npos;
}

}  // namespace

std::optional<LimitExceeded> check_limits(std::string_view text, std::size_t values_max) {
  // Histories have millions of lines that are too short to reach a limit.
  if (text.size() < std::min(kDepthMax, values_max) && text.find('-') == text.npos) return std::nullopt;
  std::size_t depth = 0, values = 0;
  bool expects_value = true;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == ' ' || c == '\t' || c == '\r' || c == '\n') continue;
    const bool opens = c == '[' || c == '{', closes = c == ']' || c == '}';
    if (expects_value && !closes && ++values > values_max)
      return LimitExceeded{at, "the JSON has more than " + std::to_string(values_max) + " values"};
    expects_value = opens || c == ',';
    if (opens && ++depth > kDepthMax)
      return LimitExceeded{at, "the JSON is nested more than " + std::to_string(kDepthMax) + " levels deep"};
    if (closes && depth > 0) --depth;
    if (c == '-' && starts_long_exponent(text, at)) {
      return LimitExceeded{
          at, "the JSON has an exponent of more than " + std::to_string(kExponentDigitsMax) + " digits"};
    }
    if (c == '"') at = end_of_string(text, at);
  }
  return std::nullopt;
}

}  // namespace bounded_json
