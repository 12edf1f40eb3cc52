// Generates lockctl.md, lockd.md and raftsim.md from --help.
#include <algorithm>
#include <gtest/gtest.h>

#include "tests/reference/page.hpp"
#include "tests/reference/product.hpp"

namespace reference {
namespace {

class ReferenceOfProgram : public testing::TestWithParam<std::string> {};

TEST_P(ReferenceOfProgram, ShowsTheHelpOfEverySubcommand) {
  Table contents{{"Subcommand", "Summary"}};
  std::string sections;
  for (const auto& help : help_tree(GetParam())) {
    auto anchor = help.command;
    std::ranges::replace(anchor, ' ', '-');
    if (!sections.empty()) {
      contents.rows.push_back({"[" + code(help.command) + "](#" + anchor + ")", prose(help.summary)});
      sections += "\n";
    }
    sections += "## " + help.command + "\n\n" + block(help.text);
  }
  ASSERT_FALSE(contents.rows.empty());
  Page page(GetParam() + ".md");
  page.fill("contents", contents);
  page.fill("help", sections);
  page.check();
}

INSTANTIATE_TEST_SUITE_P(Reference, ReferenceOfProgram, testing::Values("lockctl", "lockd", "raftsim"),
                         [](const auto& program) { return program.param; });

}  // namespace
}  // namespace reference
