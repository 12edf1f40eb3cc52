#include "sim/check/history/read_text.hpp"

#include <cstdio>
#include <gtest/gtest.h>
#include <unistd.h>
#include <zlib.h>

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

TEST(ReadText, LimitsTheSizeAfterDecompression) {
  const auto path = testing::TempDir() + "read_text_" + std::to_string(::getpid()) + ".gz";
  const std::string text(2U << 20, 'x');
  gzFile file = gzopen(path.c_str(), "w");
  gzputs(file, text.c_str());
  gzclose(file);
  EXPECT_TRUE(read_text(path, "a history", {text.size()}, Compression::gzip).ok());
  EXPECT_EQ(read_text(path, "a history", {text.size() / 2, "split it"}, Compression::gzip).error(),
            path + ": exceeds 1 MiB, the limit for a history; split it");
  std::remove(path.c_str());
}

}  // namespace
}  // namespace check
