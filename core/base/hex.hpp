// Formats numbers and bytes as lower-case hexadecimal digits.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace base {

inline constexpr std::string_view kHexDigits = "0123456789abcdef";

// Returns 16 digits. Ids and digests are displayed in this form.
inline std::string hex(std::uint64_t value) {
  std::string text(16, '0');
  for (std::size_t i = 16; i-- > 0; value >>= 4) text[i] = kHexDigits[value & 15];
  return text;
}

// Returns two digits for each byte.
inline std::string hex_bytes(std::string_view bytes) {
  std::string text;
  for (const unsigned char byte : bytes) text += {kHexDigits[byte >> 4], kHexDigits[byte & 15]};
  return text;
}

}  // namespace base
