#include "sim/check/history/read_text.hpp"

#include <gtest/gtest.h>

namespace check {
namespace {

std::string utf16(std::u16string_view text, bool little) {
  std::string bytes;
  for (const auto unit : text) {
    const auto low = static_cast<char>(unit & 0xFF);
    const auto high = static_cast<char>(unit >> 8);
    bytes += little ? std::string{low, high} : std::string{high, low};
  }
  return bytes;
}

TEST(PlainText, DropsAByteOrderMark) {
  EXPECT_EQ(plain_text("\xEF\xBB\xBF{}").value(), "{}");
}

TEST(PlainText, ReadsUtf16WithAMarkAndWithout) {
  const std::string plain = "{\"about\": \"é € \xF0\x9F\x94\x92\"}\r\n";
  const std::u16string wide = u"{\"about\": \"é € \U0001F512\"}\r\n";
  for (const bool little : {true, false}) {
    EXPECT_EQ(plain_text(utf16(wide, little)).value(), plain);
    EXPECT_EQ(plain_text(utf16(u"\uFEFF" + wide, little)).value(), plain);
  }
}

TEST(PlainText, NamesWhatIsNone) {
  EXPECT_NE(plain_text("\xFF\xFE{").error().find("save it as UTF-8"), std::string::npos);
  EXPECT_FALSE(plain_text(utf16(u"\uFEFF{\xD800}", true)).ok()) << "half a pair";
  EXPECT_FALSE(plain_text(std::string("\xFF\xFE\0\0{\0\0\0", 8)).ok()) << "UTF-32";
}

TEST(PlainText, TakesReturnsAloneForLineEnds) {
  EXPECT_EQ(plain_text("a\rb\r").value(), "a\nb\n");
  EXPECT_EQ(plain_text("a\r\nb\r\n").value(), "a\r\nb\r\n");
}

}  // namespace
}  // namespace check
