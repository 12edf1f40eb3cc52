#include "core/json/parse.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace bounded_json {
namespace {

std::string nested(std::size_t depth) {
  return std::string(depth, '[') + std::string(depth, ']');
}

std::string error_of(const std::string& text, std::size_t values_max = kRequestValuesMax) {
  const auto parsed = parse(text, values_max, DuplicateKeys::refused);
  return parsed ? "" : parsed.error();
}

TEST(BoundedJson, BuildsWhatTheLibraryBuilds) {
  for (const std::string text : {"null", "-1", "\xEF\xBB\xBF 1.5e-3", "18446744073709551615",
                                 R"([[], {}, [true, {"a": ["\u00e9"]}], 2])",
                                 R"({"b": {"x": [1]}, "a": 2, "b": {"y": 3}, "c": [{"b": 1}, {"b": 2}]})"}) {
    EXPECT_EQ(parse(text, 100).value().dump(), nlohmann::json::parse(text).dump());
    EXPECT_EQ(parse_ordered(text, 100).value().dump(), nlohmann::ordered_json::parse(text).dump());
  }
}

TEST(BoundedJson, RefusesOneLevelMoreThanTheLimit) {
  EXPECT_EQ(error_of(nested(kDepthMax)), "");
  EXPECT_EQ(error_of(nested(kDepthMax + 1)), "the JSON is nested more than 256 levels deep");
}

TEST(BoundedJson, RefusesOneValueMoreThanTheLimit) {
  const std::string five = R"({"a": [ ], "b": [1, {}]})";
  EXPECT_EQ(error_of(five, 5), "");
  EXPECT_EQ(error_of(five, 4), "the JSON has more than 4 values");
}

TEST(BoundedJson, CountsNothingInsideStrings) {
  EXPECT_EQ(error_of(R"(["\")" + std::string(1'000, '[') + R"(,,,1e-123456789"])", 2), "");
  EXPECT_NE(error_of(R"(["\\",)" + nested(kDepthMax) + "]"), "");
}

TEST(BoundedJson, RefusesAnExponentThatOverflows) {
  EXPECT_EQ(error_of("[1e-12345678, -1234567890123]"), "");
  EXPECT_EQ(error_of("1e-2147483639"), "the JSON has an exponent of more than 8 digits");
}

TEST(BoundedJson, SaysWhatIsWrongWithTheSyntax) {
  EXPECT_EQ(error_of("{\n\n]"), "invalid JSON or UTF-8 at line 3");
  EXPECT_EQ(error_of("1e999"), "a number is out of range");
  EXPECT_EQ(error_of(R"({"a": {"a": 1}, "a": 2})"), "duplicate key 'a'");
}

}  // namespace
}  // namespace bounded_json
