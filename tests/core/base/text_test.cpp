#include <gtest/gtest.h>

#include "core/base/hex.hpp"
#include "core/base/utc.hpp"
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

TEST(Utc, IsWrittenAsInRfc3339) {
  using namespace std::chrono;
  EXPECT_EQ(in_utc(sys_seconds(0s)), "1970-01-01T00:00:00");
  EXPECT_EQ(in_utc(sys_days(year(2024) / 2 / 29) + 23h + 59min + 58s), "2024-02-29T23:59:58");
  EXPECT_EQ(in_utc(sys_seconds(-1s)), "1969-12-31T23:59:59");
}

}  // namespace
}  // namespace base
