// Generates lockctl.md, lockd.md and raftsim.md from --help. What several subcommands share is printed once.
#include <algorithm>
#include <gtest/gtest.h>
#include <map>

#include "cli/common/join.hpp"
#include "tests/reference/page.hpp"
#include "tests/reference/product.hpp"

namespace reference {
namespace {

constexpr std::size_t kLineWidth = 100;

std::string wrapped(const std::string& text) {
  std::string result, line;
  for (const auto& word : split(text, " ")) {
    if (line.size() + 1 + word.size() > kLineWidth) result += std::exchange(line, " ") + "\n";
    line += (line.empty() ? "" : " ") + word;
  }
  return result + line;
}

// An example without options only repeats the usage line.
bool uses_an_option(const std::string& example) {
  return std::ranges::any_of(lines_of(example), [](const std::string& line) {
    return !line.starts_with("  #") && line.find(" -") != std::string::npos;
  });
}

// Shortens the help pages of one program, which it must be given in the order of the page.
class Digest {
 public:
  std::string text_of(const Help& help) {
    Row parts;
    std::string section;  // the last heading
    for (const auto& paragraph : paragraphs_of(help)) {
      const auto heading = lines_of(paragraph).front();
      const bool is_further_example = section == "Examples:" && paragraph.starts_with(" ");
      if (heading.ends_with(":") && !heading.starts_with(" ")) section = heading;
      if (is_further_example || (heading == "Examples:" && !uses_an_option(paragraph))) continue;
      if (is_described_elsewhere(help, section, heading)) continue;

      if (parts.empty()) {
        // The summary in the parent's list also has the aliases.
        parts.push_back(help.summary.empty() ? paragraph : help.summary);
      } else if (heading.ends_with("ptions:")) {
        if (auto rest = new_options(help, paragraph); !rest.empty()) parts.push_back(heading + rest);
      } else {
        add_shared_options(parts);
        const bool is_list = heading == "Exit codes:" || heading == "Consistency levels:";
        const auto first = is_list ? first_with(paragraph, help) : help.command;
        parts.push_back(first == help.command ? paragraph : heading + " as for " + code(first));
      }
    }
    add_shared_options(parts);
    return cli::join(parts, "\n\n") + "\n";
  }

 private:
  // These parts are in the table of contents, the introduction, configuration.md, json.md and errors.md.
  static bool is_described_elsewhere(const Help& help, const std::string& section, const std::string& line) {
    if (help.summary.empty() && (section == "Configuration:" || section == "Exit codes:")) return true;
    if (help.command.starts_with("lockctl") && (line == "JSON output:" || line == "Environment:"))
      return true;
    return line.ends_with("ommands:") || line.starts_with("Global options, such as");
  }

  // Returns the first subcommand whose help has this text.
  const std::string& first_with(const std::string& text, const Help& help) {
    return first_.try_emplace(text, help.command).first->second;
  }

  // Returns the lines of the options that no earlier subcommand has, and notes the names of the others.
  std::string new_options(const Help& help, const std::string& paragraph) {
    std::string lines;
    for (const auto& option : items_of({.text = paragraph}, "ptions:")) {
      const auto& first = first_with(option.term + "\n" + option.description, help);
      const auto name = option.term.substr(std::min(option.term.find("--"), option.term.rfind('-')));
      if (first == help.command) {
        lines += option.lines;
      } else if (name != "--help") {
        shared_[first].push_back(name.substr(0, name.find_first_of(" ,")));
      }
    }
    return lines;
  }

  void add_shared_options(Row& parts) {
    Row lines;
    for (const auto& [command, names] : std::exchange(shared_, {}))
      lines.push_back(wrapped("As for " + code(command) + ": " + cli::join(names, ", ")));
    if (!lines.empty()) parts.push_back(cli::join(lines, "\n"));
  }

  std::map<std::string, std::string> first_;
  std::map<std::string, Row> shared_;
};

std::string contents_of(const Help& program) {
  std::string text;
  for (const auto& paragraph : paragraphs_of(program)) {
    Row links;
    for (const auto& item : items_of({.text = paragraph}, "ommands:"))
      links.push_back("[" + code(item.term) + "](#" + program.command + "-" + item.term + ")");
    if (!links.empty())
      text += wrapped("* " + lines_of(paragraph).front() + " " + cli::join(links, ", ")) + "\n";
  }
  return text;
}

class ReferenceOfProgram : public testing::TestWithParam<std::string> {};

TEST_P(ReferenceOfProgram, ShowsTheHelpOfEverySubcommand) {
  const auto tree = help_tree(GetParam());
  ASSERT_GT(tree.size(), 1u);
  Digest digest;
  Row sections;
  for (const auto& help : tree)
    sections.push_back("## " + help.command + "\n\n" + block(digest.text_of(help)));
  Page page(GetParam() + ".md");
  page.fill("contents", contents_of(tree.front()));
  page.fill("help", cli::join(sections, "\n"));
  page.check();
}

INSTANTIATE_TEST_SUITE_P(Reference, ReferenceOfProgram, testing::Values("lockctl", "lockd", "raftsim"),
                         [](const auto& program) { return program.param; });

TEST(ReferenceDigest, NamesASharedOptionAndPrintsOneThatDiffers) {
  Digest digest;
  digest.text_of({"x a", "A", "A\n\nOptions:\n  -n, --now  At once\n  -t N       Lease\n"});
  EXPECT_EQ(digest.text_of({"x b", "B", "B\n\nOptions:\n  -n, --now    At once\n  -t N         Timeout\n"}),
            "B\n\nOptions:\n  -t N         Timeout\n\nAs for `x a`: --now\n");
}

}  // namespace
}  // namespace reference
