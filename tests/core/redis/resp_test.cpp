// Parsing RESP however it is split, and writing both versions.
#include "core/redis/protocol/resp.hpp"

#include <gtest/gtest.h>

#include "core/redis/protocol/pattern.hpp"

namespace redis {
namespace {

TEST(Resp, KeepsALongPipelineInLittleMoreMemoryThanItsBytes) {
  constexpr int kCommands = 20'000;
  const auto command = [](int number) {
    return Arguments{"ECHO", std::to_string(number) + std::string(99, 'x')};
  };
  CommandReader reader(1'000);
  std::size_t fed = 0;
  for (int i = 0; i < kCommands; ++i) {
    const auto line = "ECHO " + command(i)[1] + "\r\n";
    reader.feed(line);
    fed += line.size();
    ASSERT_LE(reader.buffered(), fed + (70u << 10));
  }
  EXPECT_EQ(reader.unread(), fed);
  for (int i = 0; i < kCommands; ++i) ASSERT_EQ(base::get<Arguments>(reader.next()), command(i));
  EXPECT_TRUE(base::holds_alternative<CommandReader::Incomplete>(reader.next()));
  EXPECT_EQ(reader.unread(), 0u);
}

TEST(Resp, FindsCommandsHoweverTheyArrive) {
  const std::string bytes = "*2\r\n$4\r\nECHO\r\n$3\r\na\r\n\r\nGET \"a\\n b\" 'c'\r\n";
  CommandReader reader(1'000);
  std::vector<Arguments> found;
  for (const char byte : bytes) {
    reader.feed({&byte, 1});
    auto next = reader.next();
    ASSERT_FALSE(base::holds_alternative<CommandReader::Malformed>(next));
    if (auto* args = base::get_if<Arguments>(&next)) found.push_back(std::move(*args));
  }
  EXPECT_EQ(found, (std::vector<Arguments>{{"ECHO", "a\r\n"}, {"GET", "a\n b", "c"}}));
}

TEST(Resp, ReadsTheEscapesOfAnInlineCommand) {
  CommandReader reader(1'000);
  reader.feed(R"(SET "\x41\xzz\a\"" 'it\'s\n' a"b c" "")"
              "\r\n");
  EXPECT_EQ(base::get<Arguments>(reader.next()), (Arguments{"SET", "Axzz\a\"", "it's\\n", "ab c", ""}));
}

// Starting again at each byte would take most of an hour.
TEST(Resp, KeepsItsPlaceInTheLargestCommand) {
  const Arguments args(100'000, "a");
  std::string bytes;
  write(texts(args), 2, bytes);
  CommandReader reader(1u << 20);
  for (const char byte : bytes) {
    ASSERT_TRUE(base::holds_alternative<CommandReader::Incomplete>(reader.next()));
    reader.feed({&byte, 1});
  }
  EXPECT_EQ(base::get<Arguments>(reader.next()), args);
  reader.feed("*100001\r\n");
  EXPECT_TRUE(
      base::get<CommandReader::Malformed>(reader.next()).why.ends_with("the limit is 100000 arguments"));
}

TEST(Resp, RefusesACommandOverTheLimitThatArrivesAtOnce) {
  for (const std::string bytes : {"*2\r\n$4\r\nECHO\r\n$1\r\na\r\n", "ECHO a\r\n"}) {
    CommandReader fits(bytes.size()), too_small(bytes.size() - 1);
    fits.feed(bytes + bytes);
    too_small.feed(bytes);
    EXPECT_TRUE(base::holds_alternative<Arguments>(fits.next()));
    EXPECT_TRUE(base::holds_alternative<Arguments>(fits.next()));
    EXPECT_TRUE(base::holds_alternative<CommandReader::Malformed>(too_small.next())) << bytes;
  }
}

TEST(Resp, RefusesMalformedInputWithAOneLineError) {
  for (const std::string bytes : {"*x\r\n", "*1\r\nx\r\n", "*1\r\n$-2\r\n", "*1\r\n$99999\r\n", "GET \"a\r\n",
                                  "GET \"a\"b\r\n", "*01\r\n"}) {
    CommandReader reader(100);
    reader.feed(bytes);
    const auto next = reader.next();
    const auto* malformed = base::get_if<CommandReader::Malformed>(&next);
    ASSERT_NE(malformed, nullptr) << bytes;
    EXPECT_TRUE(malformed->why.starts_with("Protocol error: ")) << malformed->why;
  }
}

TEST(Resp, RefusesTheNativeProtocolWithoutWaitingForALineEnd) {
  CommandReader reader(100);
  reader.feed("LKD");
  EXPECT_TRUE(base::holds_alternative<CommandReader::Incomplete>(reader.next()));
  reader.feed("\x01");
  EXPECT_TRUE(base::holds_alternative<CommandReader::Malformed>(reader.next()));
}

TEST(Resp, CountsTheMemoryThatAnIncompleteCommandOccupies) {
  CommandReader reader(1'000'000);
  reader.feed("*2\r\n$4\r\nECHO\r\n$500000\r\n" + std::string(500'000, 'x') + "\r\nP");
  ASSERT_TRUE(base::holds_alternative<Arguments>(reader.next()));
  EXPECT_GE(reader.buffered(), 500'000u) << "one byte of the next command keeps the whole buffer";
  reader.feed("ING\r\n");
  ASSERT_TRUE(base::holds_alternative<Arguments>(reader.next()));
  EXPECT_LT(reader.buffered(), 100u);

  reader.feed("*2000\r\n");
  for (int i = 0; i < 1'025; ++i) reader.feed("$0\r\n\r\n");
  ASSERT_TRUE(base::holds_alternative<CommandReader::Incomplete>(reader.next()));
  EXPECT_GE(reader.buffered(), 2'000 * sizeof(std::string)) << "the list of arguments has doubled";
}

TEST(Resp, WritesBothProtocolVersions) {
  const Reply reply{Map{{{"a"}, {Array{{{Nil{}}, {std::int64_t{-1}}, {Status{"x\r\ny"}}}}}}}};
  std::string two, three;
  write(reply, 2, two);
  write(reply, 3, three);
  EXPECT_EQ(two, "*2\r\n$1\r\na\r\n*3\r\n$-1\r\n:-1\r\n+x  y\r\n");
  EXPECT_EQ(three, "%1\r\n$1\r\na\r\n*3\r\n_\r\n:-1\r\n+x  y\r\n");
}

TEST(Patterns, MatchAsInRedis) {
  EXPECT_TRUE(matches("*", ""));
  EXPECT_TRUE(matches("h?llo*", "hello world"));
  EXPECT_TRUE(matches("h[a-e]llo", "hello"));
  EXPECT_FALSE(matches("h[^a-e]llo", "hello"));
  EXPECT_TRUE(matches("a\\*b*c", "a*bxbxc"));
  EXPECT_TRUE(matches("[a-]", "^"));
  EXPECT_FALSE(matches("[\\a-c]", "b"));
  EXPECT_FALSE(matches("a*b", "abc"));
  EXPECT_FALSE(matches("", "a"));
  EXPECT_FALSE(matches(std::string(50, '*') + "b", std::string(10'000, 'a')));
}

}  // namespace
}  // namespace redis
