// The state machine asks for named rules, so that a reader can tell what a feature level means.
#include <gtest/gtest.h>
#include <regex>

#include "tests/rules/source_tree.hpp"

namespace rules {
namespace {

// Tags, field lists, digests and default arguments may name a level, but do not compare with it.
bool compares_levels(const std::string& line) {
  static const std::regex comparison(
      R"([<>=!]=\s*base::kLevel|\s[<>]\s*base::kLevel)"
      R"(|kLevel\w+(\.value)?\s*([<>]|[=!]=)|level_?(\(\))?\.value\s*([<>]|[=!]=))");
  return std::regex_search(code_of(line), comparison);
}

TEST(ComparisonsOfLevels, AreRecognized) {
  EXPECT_TRUE(compares_levels("if (ctx.head.level >= base::kLevelThird) return;"));
  EXPECT_TRUE(compares_levels("return level < base::kLevelFourth;"));
  EXPECT_TRUE(compares_levels("return base::kLevelFirst == level;"));
  EXPECT_TRUE(compares_levels("return head.level.value > 2;"));
  EXPECT_FALSE(compares_levels("hasher.since(base::kLevelThird, rows_);"));
  EXPECT_FALSE(compares_levels("explicit Machine(base::Level level = base::kLevelNewest);"));
}

TEST(ComparisonsOfLevels, AreOnlyInTheRulesOfTheStateMachine) {
  std::size_t in_rules = 0;
  for (const auto& source : sources_below({"core/state"})) {
    for (const auto& line : source.lines) {
      if (!compares_levels(line.text)) continue;
      ++in_rules;
      EXPECT_EQ(source.path, "core/state/types/rules.hpp")
          << "line " << line.number << ": add a switch to Rules";
    }
  }
  EXPECT_GT(in_rules, 0u);
}

}  // namespace
}  // namespace rules
