// Tests the compact types that an operation consists of.
#include <gtest/gtest.h>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/history/history_file.hpp"
#include "tests/sim/check/writer/history_write.hpp"

namespace check {
namespace {

TEST(Text, IsTheSameWhereverItStands) {
  for (const std::size_t size : {0, 1, 14, 15, 16, 255, 100'000}) {
    const std::string plain(size, '\0');
    const Text text = plain;
    EXPECT_EQ(text, plain);
    EXPECT_EQ(text.empty(), size == 0);
    Text copy = text;
    Text moved = std::move(copy);
    EXPECT_EQ(moved, text);
    copy = "x";
    moved = copy;
    EXPECT_EQ(moved, "x");
    moved = std::as_const(moved);
    EXPECT_EQ(moved, copy);
    EXPECT_EQ(text, plain);
  }
  EXPECT_NE(Text("a"), Text("b"));
}

TEST(Value, OfNilIsNoText) {
  EXPECT_EQ(Value(), Value(std::nullopt));
  EXPECT_NE(Value(), Value(""));
  EXPECT_LT(Value(), Value(""));
  EXPECT_EQ(Value().value_or("nil"), "nil");
  EXPECT_EQ(*Value("0"), "0");
  Value value = "long enough to stand elsewhere";
  value = std::nullopt;
  EXPECT_FALSE(value.has_value());
}

TEST(CompactVariant, KeepsWhatIsLargeToItself) {
  Op op = Acquire{};
  EXPECT_TRUE(holds_alternative<Acquire>(op));
  const Op copy = op;
  get_if<Acquire>(&op)->limit = 3;
  EXPECT_EQ(get<Acquire>(op).limit, 3u);
  EXPECT_EQ(get<Acquire>(copy).limit, 1u);
  EXPECT_NE(op, copy);
  get_if<Acquire>(&op)->limit = 1;
  EXPECT_EQ(op, copy);
  EXPECT_EQ(get_if<Release>(&op), nullptr);
}

TEST(OptionalNumber, NeverTakesANumberForNone) {
  constexpr auto least = std::numeric_limits<std::int64_t>::min();
  EXPECT_FALSE(OptionalTime().has_value());
  EXPECT_TRUE(OptionalTime(least).has_value());
  EXPECT_EQ(*OptionalTime(0), 0);
  EXPECT_FALSE(OptionalGroup(std::nullopt).has_value());
  EXPECT_TRUE(OptionalGroup(~std::uint64_t{0}).has_value());
}

TEST(HistoryFile, StoresARepeatedCallerOnce) {
  History history(3, Operation{1, "k", Acquire{}, 1, 2, Granted{1}});
  for (auto& operation : history) operation.asker = Asker{7, {8}, {}, 2};
  history[2].asker = Asker{7, {8}, {1}, 2};
  std::string lines;
  for (const auto& operation : history) lines += to_json(operation) + "\n";
  for (const auto& read : {parse_json(lines, "h").value(), parse_binary(to_binary(history), "h").value()}) {
    EXPECT_EQ(read, history);
    EXPECT_EQ(&*read[0].asker, &*read[1].asker);
    EXPECT_NE(&*read[1].asker, &*read[2].asker);
  }
}

TEST(HistoryFile, FindsAnUnknownKeyAmongMany) {
  std::string line = R"({"client": 1, "key": "k", "op": "read", "start": 1, "end": null)";
  EXPECT_TRUE(parse_json(line + "}", "h").ok());
  EXPECT_NE(parse_json(line + R"(, "client": 2})", "h").error().find("has two values"), std::string::npos);
  for (int i = 0; i < 70; ++i) line += R"(, "client": 1)";
  EXPECT_TRUE(parse_json(line + "}", "h").ok());
  EXPECT_NE(parse_json(line + R"(, "who": 1})", "h").error().find("unknown key \"who\""), std::string::npos);
}

}  // namespace
}  // namespace check
