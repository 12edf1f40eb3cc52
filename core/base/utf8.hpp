// Decodes UTF-8 from arbitrary bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace base {

struct CodePoint {
  std::uint32_t value = 0;
  std::size_t bytes = 0;  // 0 if the bytes are not UTF-8
};

// Decodes the start of `text`, which must not be empty. As in RFC 3629, it accepts only the shortest form, no
// surrogates, and nothing above U+10FFFF.
CodePoint first_code_point(std::string_view text);

// The control characters are C0, DEL and C1.
constexpr bool is_control(std::uint32_t point) {
  return point < 0x20 || (point >= 0x7F && point <= 0x9F);
}

// Returns whether the character reorders the text around it (Unicode's Bidi_Control) or separates lines.
constexpr bool is_layout_control(std::uint32_t point) {
  return point == 0x061C || point == 0x200E || point == 0x200F || (point >= 0x2028 && point <= 0x202E) ||
         (point >= 0x2066 && point <= 0x2069);
}

}  // namespace base
