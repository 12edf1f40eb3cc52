// sim/promises.md has a row for every promise of docs/guarantees.md, and names only what exists.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <regex>
#include <sstream>
#include <string>
#include <vector>

namespace rules::promises {
namespace {

std::string text_of(const std::filesystem::path& path) {
  std::ostringstream text;
  text << std::ifstream(std::filesystem::path(LOCKD_SOURCE_DIR) / path).rdbuf();
  return text.str();
}

// Returns the first group of each match.
std::vector<std::string> matches_in(const std::string& text, const char* pattern) {
  const std::regex expression(pattern);
  std::vector<std::string> found;
  for (std::sregex_iterator at(text.begin(), text.end(), expression), end; at != end; ++at)
    found.push_back((*at)[1]);
  return found;
}

struct Row {
  std::string promise;
  std::vector<std::string> checks;
  std::vector<std::string> mutants;
  std::vector<std::string> tests;
};

std::vector<Row> table() {
  std::vector<Row> rows;
  for (const auto& line : matches_in(text_of("sim/promises.md"), "\n\\| (.*`.*)")) {
    const auto cells = matches_in(line, " *([^|]*?) *\\|");
    const auto names_in = [&](std::size_t cell) { return matches_in(cells.at(cell), "`([^`]+)`"); };
    rows.push_back({cells.at(0), names_in(1), names_in(2), names_in(3)});
  }
  return rows;
}

TEST(Promises, OfTheGuaranteesEachHaveARow) {
  const auto page = text_of("docs/guarantees.md");
  const auto promises = matches_in(page.substr(0, page.find("## What you cannot rely on")),
                                   R"(\n(?:\*|\d+\.) \*\*([^*]+?)\.?\*\*)");
  ASSERT_GE(promises.size(), 10U);
  for (const auto& promise : promises)
    EXPECT_THAT(table(), testing::Contains(testing::Field(&Row::promise, promise))) << promise;
}

TEST(Promises, NameChecksMutantsAndTestsThatExist) {
  const auto checks = text_of("sim/checks.md");
  const auto mutants = text_of("tests/mutants/mutants.txt");
  const auto dev = text_of("dev");
  std::string tests;
  for (const auto& file : std::filesystem::recursive_directory_iterator(LOCKD_SOURCE_DIR "/tests")) {
    if (file.path().extension() == ".cpp") tests += text_of(file.path());
  }
  for (const auto& row : table()) {
    SCOPED_TRACE(row.promise);
    EXPECT_TRUE(!row.tests.empty() || (!row.checks.empty() && !row.mutants.empty()));
    for (const auto& check : row.checks)
      EXPECT_NE(checks.find('`' + check + '`'), std::string::npos) << check;
    for (const auto& mutant : row.mutants)
      EXPECT_NE(mutants.find('[' + mutant + ']'), std::string::npos) << mutant;
    for (auto test : row.tests) {
      if (test.starts_with("./dev ")) {
        const auto subcommand = test.substr(6, test.find(' ', 6) - 6);
        EXPECT_NE(dev.find("\n  " + subcommand + ' '), std::string::npos) << test;
        continue;
      }
      test.replace(test.find('.'), 1, ", ");
      EXPECT_NE(tests.find('(' + test + ')'), std::string::npos) << test;
    }
  }
}

}  // namespace
}  // namespace rules::promises
