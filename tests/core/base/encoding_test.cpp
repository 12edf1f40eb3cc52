#include "core/base/encoding.hpp"

#include <gtest/gtest.h>

namespace base {
namespace {

std::string saved_as_utf16(std::u16string_view text, bool is_little_endian) {
  std::string bytes;
  for (const auto unit : text) {
    const auto low = static_cast<char>(unit & 0xFF), high = static_cast<char>(unit >> 8);
    bytes += is_little_endian ? std::string{low, high} : std::string{high, low};
  }
  return bytes;
}

TEST(Encoding, DropsAByteOrderMarkEvenFromAnEmptyFile) {
  EXPECT_EQ(to_utf8("\xEF\xBB\xBF{}").value(), "{}");
  for (const char* mark : {"", "\xEF\xBB\xBF", "\xFF\xFE", "\xFE\xFF"}) EXPECT_EQ(to_utf8(mark).value(), "");
}

TEST(Encoding, LeavesOtherBytesAsTheyAre) {
  for (const std::string bytes : {"a", "# f\xFCr uns\r", "\xEF\xBB"})
    EXPECT_EQ(to_utf8(bytes).value(), bytes);
}

TEST(Encoding, DoesNotCopyUtf8) {
  for (const char* mark : {"", "\xEF\xBB\xBF"}) {
    auto bytes = mark + std::string(1000, 'x');
    const void* buffer = bytes.data();
    EXPECT_EQ(to_utf8(std::move(bytes)).value().data(), buffer);
  }
}

TEST(Encoding, ConvertsUtf16WithAMarkAndWithout) {
  for (const bool is_little_endian : {true, false}) {
    for (const std::u16string mark : {u"", u"\uFEFF"}) {
      EXPECT_EQ(to_utf8(saved_as_utf16(mark + u"a=\u00E9 \u20AC\r\n\U0001F512", is_little_endian)).value(),
                "a=\u00E9 \u20AC\r\n\U0001F512");
    }
  }
}

TEST(Encoding, RefusesBrokenUtf16AndUtf32) {
  for (const auto& bytes :
       {std::string("\xFF\xFE{"), saved_as_utf16(u"\uFEFF{\xD800}", true),
        saved_as_utf16(u"\uFEFF{\xD800", true), saved_as_utf16(u"\uFEFF{\xDC00}", false),
        saved_as_utf16({u"\uFEFF{\0}", 4}, true), std::string("\xFF\xFE\0\0{\0\0\0", 8)}) {
    const auto text = to_utf8(bytes);
    ASSERT_FALSE(text.ok());
    EXPECT_EQ(text.error(), "is not valid UTF-8 or UTF-16; save it as UTF-8");
  }
}

}  // namespace
}  // namespace base
