#include "core/base/parse_integer.hpp"

#include <cstdint>
#include <gtest/gtest.h>

namespace base {
namespace {

TEST(ParseInteger, AcceptsTheWholeRangeOfItsTypeAndNothingMore) {
  EXPECT_EQ(parse_integer<std::uint16_t>("65535"), 65535);
  EXPECT_FALSE(parse_integer<std::uint16_t>("65536"));
  EXPECT_FALSE(parse_integer<std::uint16_t>("-1"));
  EXPECT_EQ(parse_integer<std::int16_t>("-32768"), -32768);
  EXPECT_FALSE(parse_integer<std::int16_t>("-32769"));
  EXPECT_EQ(parse_integer<int>("fF", 16), 255);
}

TEST(ParseInteger, RefusesAnythingAroundTheDigits) {
  for (const char* text : {"", "-", "+1", " 1", "1 ", "1\n", "1x", "1.0", "0x1"})
    EXPECT_FALSE(parse_integer<int>(text)) << text;
  EXPECT_FALSE(parse_integer<int>(std::string_view()));
}

}  // namespace
}  // namespace base
