// Strict parsing of integers.
#pragma once

#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>

namespace base {

// Returns nullopt unless all of `text` is one integer that fits in T. Only a signed T accepts a minus sign.
// A plus sign, white space and a prefix such as 0x are refused.
template <std::integral T>
std::optional<T> parse_integer(std::string_view text, int radix = 10) {
  T value = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, value, radix);
  return parsed.ec == std::errc() && parsed.ptr == end ? std::optional(value) : std::nullopt;
}

}  // namespace base
