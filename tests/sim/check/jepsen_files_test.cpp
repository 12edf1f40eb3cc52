// The same events in each form in which Jepsen writes them.
#include <array>
#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <unistd.h>

#include "sim/check/check_file.hpp"

namespace check {
namespace {

using Events = std::vector<std::array<std::string, 4>>;  // process, type, function and value

// `form` has a % for each of the four parts of an event.
base::Result<Report> check_as(const std::string& form, const Events& events, const std::string& head = "") {
  const auto path = testing::TempDir() + "jepsen-" + std::to_string(::getpid());
  std::ofstream file(path);
  file << head;
  for (const auto& event : events) {
    auto line = form;
    for (const auto& part : event) line.replace(line.find('%'), 1, part);
    file << line << '\n';
  }
  file.close();
  auto report = check_file(path, std::nullopt, std::nullopt);
  std::filesystem::remove(path);
  return report;
}

constexpr const char* kConsole = "INFO [2026-01-01 10:00:00,000] jepsen worker 0 - jepsen.util %\t:%\t:%\t%";
constexpr const char* kForms[] = {
    "#jepsen.history.Op{:process %, :type :%, :f :%, :value %}",
    "{:process %, :type :%, :f :%, :value %, :error \"at jepsen.util$retry\"}", "%\t:%\t:%\t%\t:an-error",
    kConsole, "2026-01-01 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.print: %\t:%\t:%\t%"};

void expect_in_all_forms(const Events& events, Answer answer) {
  for (const auto* form : kForms) {
    const auto report = check_as(form, events);
    ASSERT_TRUE(report.ok()) << report.error();
    EXPECT_EQ(report->answer, answer) << form;
  }
}

TEST(JepsenFiles, ShowAStaleRead) {
  expect_in_all_forms({{":nemesis", "info", "start", "nil"},
                       {"0", "invoke", "write", "[7 -1]"},
                       {"0", "ok", "write", "[7 -1]"},
                       {"0", "invoke", "write", "[7 2]"},
                       {"0", "ok", "write", "[7 2]"},
                       {"1", "invoke", "read", "[7 nil]"},
                       {"1", "ok", "read", "[7 -1]"}},
                      Answer::violation);
}

TEST(JepsenFiles, SayNothingAboutTheValueWhenASwapFails) {
  expect_in_all_forms({{"0", "invoke", "write", "1"},
                       {"0", "ok", "write", "1"},
                       {"0", "invoke", "cas", "[1 2]"},
                       {"0", "fail", "cas", "[1 2]"}},
                      Answer::pass);
}

TEST(JepsenFiles, MayHaveTransactions) {
  expect_in_all_forms({{"0", "invoke", "txn", "[[:w 1 5]]"},
                       {"0", "ok", "txn", "[[:w 1 5]]"},
                       {"1", "invoke", "txn", "[[:r 1 nil]]"},
                       {"1", "ok", "txn", "[[:r 1 nil]]"}},
                      Answer::violation);
}

TEST(JepsenFiles, HaveOtherLinesThatAreSkippedAndUnknownFunctionsThatAreNot) {
  const auto report =
      check_as(kConsole, {{"0", "invoke", "dequeue", "nil"}},
               "INFO [2026-01-01 10:00:00,000] main - jepsen.util Relative time begins now\n");
  ASSERT_FALSE(report.ok());
  EXPECT_NE(report.error().find(":2: unknown :f :dequeue"), std::string::npos) << report.error();
}

}  // namespace
}  // namespace check
