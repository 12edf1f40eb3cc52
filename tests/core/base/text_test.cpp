#include <gtest/gtest.h>

#include "core/base/hex.hpp"
#include "core/base/utf8.hpp"

namespace base {
namespace {

TEST(Utf8, HasOneFormForEachCharacter) {
  EXPECT_EQ(first_code_point("aé").value, 'a');
  EXPECT_EQ(first_code_point("é!").value, 0xE9u);
  EXPECT_EQ(first_code_point("\xF0\x9F\x94\x92").bytes, 4u);
  for (const std::string_view wrong :
       {"\x80", "\xC3", "\xC0\xAF", "\xE0\x80\xAF", "\xED\xA0\x80", "\xF4\x90\x80\x80"})
    EXPECT_EQ(first_code_point(wrong).bytes, 0u);
}

TEST(Hex, KeepsLeadingZeros) {
  EXPECT_EQ(hex(0xAB), "00000000000000ab");
  EXPECT_EQ(hex_bytes("\x01\xfe"), "01fe");
}

}  // namespace
}  // namespace base
