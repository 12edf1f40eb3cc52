// Runs the console blocks of README.md and docs/. The commands of a page run in order, in one shell and in
// the page's own directory. The expected lines must appear in the command's output in the same order; `…`
// matches anything, and numbers are ignored except for exit codes. If no output is expected, lockctl must
// print no message.
//
// Every command must exit with 0, also within a list or a pipeline, unless the page shows its status:
// `COMMAND; echo "exit code $?"`. A background job needs a `wait $!`, which yields its status.
#include <algorithm>
#include <gmock/gmock.h>
#include <optional>
#include <regex>

#include "tests/rules/shell.hpp"
#include "tests/rules/source_tree.hpp"

namespace rules {
namespace {

namespace fs = std::filesystem;

struct Step {
  std::string command;
  std::vector<std::string> output;
};

std::vector<Step> console_steps(const std::string& markdown) {
  std::vector<Step> steps;
  std::istringstream text(markdown);
  std::string line;
  bool inside = false;
  while (std::getline(text, line)) {
    if (line == "```console")
      inside = true;
    else if (line == "```")
      inside = false;
    else if (inside && line.rfind("$ ", 0) == 0)
      steps.push_back({line.substr(2), {}});
    else if (inside && line.rfind("> ", 0) == 0 && !steps.empty())
      steps.back().command += "\n" + line.substr(2);
    else if (inside && !steps.empty())
      steps.back().output.push_back(line);
  }
  return steps;
}

std::string page_text(const std::string& page) {
  return read(fs::path(LOCKD_SOURCE_DIR) / page);
}

// README.md is always included, so that its commands cannot be skipped unnoticed.
std::vector<std::string> pages_with_commands() {
  std::vector<std::string> pages;
  for (const auto& file : fs::recursive_directory_iterator(fs::path(LOCKD_SOURCE_DIR) / "docs")) {
    const auto page = fs::relative(file.path(), LOCKD_SOURCE_DIR).generic_string();
    if (file.path().extension() == ".md" && !console_steps(page_text(page)).empty()) pages.push_back(page);
  }
  std::sort(pages.begin(), pages.end());
  pages.insert(pages.begin(), "README.md");
  return pages;
}

std::vector<std::string> split(const std::string& text, const std::string& mark) {
  std::vector<std::string> parts;
  std::size_t from = 0;
  for (std::size_t at; (at = text.find(mark, from)) != std::string::npos; from = at + mark.size()) {
    parts.push_back(text.substr(from, at - from));
  }
  parts.push_back(text.substr(from));
  return parts;
}

// Numbers differ from run to run, and with them the width of columns.
std::string shape_of(const std::string& line) {
  if (line.rfind("exit code ", 0) == 0) return line;
  static const std::regex numbers(R"([0-9a-f]*[0-9]+[0-9a-f.]*(ms|us|s|m|h)?( [0-9.]+(ms|us|s))?)");
  static const std::regex spaces(R"(\s+)");
  static const std::regex margin(R"(\s+$)");
  const auto without_numbers = std::regex_replace(line, numbers, "N");
  return std::regex_replace(std::regex_replace(without_numbers, margin, ""), spaces, " ");
}

bool is_shown_as(const std::string& line, const std::string& expected) {
  const auto got = shape_of(line);
  const auto parts = split(shape_of(expected), "…");
  if (parts.size() == 1) return got == parts.front();
  std::size_t from = 0;
  for (std::size_t i = 0; i + 1 < parts.size(); ++i) {
    const auto at = got.find(parts[i], from);
    if (at == std::string::npos || (i == 0 && at != 0)) return false;
    from = at + parts[i].size();
  }
  return got.size() >= from + parts.back().size() && got.ends_with(parts.back());
}

// Returns the first expected line that is missing, or nullopt.
std::optional<std::string> missing_line(const Step& step, const std::string& output) {
  const auto lines = split(output, "\n");
  const auto complains = [](const std::string& one) { return one.starts_with("lockctl: "); };
  if (step.output.empty() && std::any_of(lines.begin(), lines.end(), complains)) return "(nothing)";
  auto line = lines.begin();
  for (const auto& expected : step.output) {
    line = std::find_if(line, lines.end(), [&](const auto& one) { return is_shown_as(one, expected); });
    if (line == lines.end()) return expected;
    ++line;
  }
  return std::nullopt;
}

// The script prints a mark after each step, and notes the status of each failed command in `.failed-STEP`.
// After the last step it prints the directory of the cluster that is still running, if there is one.
constexpr const char* kStepMark = "=====step=====";

std::string script_of(const std::vector<Step>& steps) {
  std::ostringstream script;
  script << "unset ${!LOCKD_*}\nexport PATH='" LOCKD_BINARY_DIR "':$PATH\n"
         << "ln -s \"$SOURCE/scenarios\" scenarios\n"
         << "trap 'lockctl dev down >/dev/null 2>&1 || :' EXIT\n"
         << "note_status() { [ $1 = 0 ] || echo $1 >>\"$failed_file\"; }\n"
         << "set -o pipefail -o errtrace\ntrap 'note_status $?' ERR\n";
  for (std::size_t i = 0; i < steps.size(); ++i) {
    // The trap misses a command that fails before `&&`.
    script << "failed_file=$PWD/.failed-" << i << "\n"
           << steps[i].command << "\nnote_status $?\necho " << kStepMark << "\n";
  }
  script << "[ ! -d .lockd-dev ] || echo .lockd-dev\n";
  return script.str();
}

// Returns the first of these statuses, one a line, that the page does not show.
std::optional<std::string> hidden_status(const Step& step, const std::string& statuses) {
  std::istringstream lines(statuses);
  for (std::string status; std::getline(lines, status);) {
    if (std::find(step.output.begin(), step.output.end(), "exit code " + status) == step.output.end())
      return status;
  }
  return std::nullopt;
}

bool awaits_every_job(const std::vector<Step>& steps) {
  std::string commands;
  for (const auto& step : steps) commands += step.command + "\n";
  const auto after_jobs = split(commands, " &\n");
  return std::all_of(after_jobs.begin() + 1, after_jobs.end(),
                     [](const std::string& text) { return text.find("wait $!") != std::string::npos; });
}

// Runs the commands of a page. Returns a line for each difference from what the page shows.
std::string differences_in(const std::string& markdown) {
  const auto steps = console_steps(markdown);
  if (steps.empty()) return "the page has no commands\n";
  if (!awaits_every_job(steps)) return "a background job has no `wait $!`\n";
  // `lockctl dev up` takes free ports, so that pages may run side by side.
  const Shell shell;
  const auto [status, output] = shell.run(script_of(steps));
  const auto outputs = split(output, std::string(kStepMark) + "\n");
  if (status != 0 || outputs.size() != steps.size() + 1)
    return "the shell stopped early with " + std::to_string(status) + ", after: " + outputs.back();
  std::string differences;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const auto command = "$ " + steps[i].command + "\n";
    if (const auto missing = missing_line(steps[i], outputs[i]))
      differences += command + "the page shows: " + *missing + "\nactual output: " + outputs[i];
    const auto statuses = read(shell.folder() / (".failed-" + std::to_string(i)));
    if (const auto hidden = hidden_status(steps[i], statuses))
      differences += command + "exits with " + *hidden + ", which the page does not show\n" + outputs[i];
  }
  if (!outputs.back().empty()) differences += "the page does not stop its cluster\n";
  return differences;
}

std::string differences_in_block(const std::string& block) {
  return differences_in("```console\n" + block + "\n```\n");
}

TEST(PageCheck, ReportsAFailedCommandWhereverItStands) {
  for (const std::string command :
       {"(exit 3)", "(exit 3); true", "(exit 3) | cat", "(exit 3) && true", "out=$(exit 3)",
        "echo $(sh -c 'exit 3')", "for code in 3 0; do (exit $code); done", "(exit 3) &\n$ wait $!"}) {
    EXPECT_THAT(differences_in_block("$ " + command), testing::HasSubstr("exits with 3")) << command;
  }
}

TEST(PageCheck, AcceptsOnlyTheStatusThatIsShown) {
  const std::string shown = "(exit 3); echo \"exit code $?\"\nexit code ";
  EXPECT_EQ(differences_in_block("$ " + shown + "3"), "");
  EXPECT_THAT(differences_in_block("$ " + shown + "4"), testing::HasSubstr("exits with 3"));
  EXPECT_THAT(differences_in_block("$ false; " + shown + "3"), testing::HasSubstr("exits with 1"));
}

TEST(PageCheck, ReportsAJobWhoseStatusIsLost) {
  EXPECT_THAT(differences_in_block("$ false &\n$ wait"), testing::HasSubstr("has no `wait $!`"));
}

TEST(PageCheck, FindsThePagesInDocs) {
  EXPECT_THAT(pages_with_commands(), testing::Contains("docs/locks.md"));
  EXPECT_THAT(pages_with_commands(), testing::Contains("docs/reference/errors.md"));
}

class Pages : public testing::TestWithParam<std::string> {};

TEST_P(Pages, CommandsRunAndSayWhatIsShown) {
  const auto differences = differences_in(page_text(GetParam()));
  EXPECT_TRUE(differences.empty()) << GetParam() << ":\n" << differences;
}

INSTANTIATE_TEST_SUITE_P(Console, Pages, testing::ValuesIn(pages_with_commands()), [](const auto& page) {
  auto name = fs::path(page.param).replace_extension().generic_string();
  if (name.starts_with("docs/")) name.erase(0, name.find('/') + 1);
  std::replace_if(
      name.begin(), name.end(), [](char c) { return !std::isalnum(static_cast<unsigned char>(c)); }, '_');
  return name;
});

}  // namespace
}  // namespace rules
