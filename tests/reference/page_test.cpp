#include "tests/reference/page.hpp"

#include <gmock/gmock.h>

namespace reference {
namespace {

using testing::HasSubstr;

Page page_of_two_rows() {
  return {"x.md",
          "Introduction\n<!-- generated: t -->\n\n"
          "| Name | Value | Meaning |\n|---|---|---|\n| a | 1 | This \\| that |\n| b | 2 | Second |\n"
          "\n<!-- end -->\n"};
}

std::string problems_with(std::vector<Row> rows) {
  auto page = page_of_two_rows();
  page.fill("t", Table{{"Name", "Value", "Meaning"}, std::move(rows)});
  return page.problems();
}

TEST(ReferencePage, KeepsHandWrittenText) {
  EXPECT_EQ(problems_with({{"a", "1"}, {"b", "2"}}), "");
}

TEST(ReferencePage, ReportsAChangedValueAsADiff) {
  const auto problems = problems_with({{"a", "1"}, {"b", "3"}});
  EXPECT_THAT(problems, HasSubstr("run `./dev docs`"));
  EXPECT_THAT(problems, HasSubstr("-| b | 2 | Second |\n+| b | 3 | Second |\n"));
}

TEST(ReferencePage, ReportsARowThatNoLongerExists) {
  EXPECT_THAT(problems_with({{"a", "1"}}), HasSubstr("-| b | 2 | Second |"));
}

TEST(ReferencePage, ReportsANewRowWithoutADescription) {
  EXPECT_THAT(problems_with({{"a", "1"}, {"b", "2"}, {"c", "3"}}), HasSubstr("replace TODO in: | c | 3 |"));
}

TEST(ReferencePage, ReportsAMissingAndAnUnknownRegion) {
  auto page = page_of_two_rows();
  EXPECT_THROW(page.fill("u", "text\n"), std::runtime_error);
  EXPECT_THAT(page.problems(), HasSubstr("nothing generates the region t"));
}

}  // namespace
}  // namespace reference
