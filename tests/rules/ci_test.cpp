// .ci/run, with a ./dev that only logs its arguments.
#include <gmock/gmock.h>

#include "tests/rules/shell.hpp"

namespace rules {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class CiScript : public testing::Test {
 protected:
  void SetUp() override {
    shell_.write("dev", R"(#!/bin/sh
echo "$*" >>calls
[ "$1" != test ] || echo "$RC_PARAMS" >parameters
for report; do :; done
[ "$1" != test ] || echo '<testsuite><testcase name="a" status="run"/></testsuite>' >"$report"
[ "$1" != "$FAILS" ] || exit "$STATUS"
)");
    const auto copied = shell_.run(
        "mkdir -p .ci tests/rules build/try build/release && chmod +x dev && ln -s /bin/true "
        "build/release/raftsim && "
        "for file in .ci/run tests/skips.txt tests/rules/check_skips.sh; do cp \"$SOURCE/$file\" $file; "
        "done");
    ASSERT_EQ(copied.status, 0) << copied.output;
  }
  // The subcommand `fails` exits with `status`.
  Shell::Result run(const std::string& arguments, const std::string& fails = "", int status = 0) const {
    return shell_.run("rm -f calls; FAILS=" + fails + " STATUS=" + std::to_string(status) + " .ci/run " +
                      arguments);
  }
  std::string calls() const { return shell_.run("sort calls").output; }

  Shell shell_;
};

TEST_F(CiScript, RunsTheSameChecksEveryTimeAndPrintsTheirTimes) {
  const auto [status, output] = run("");
  EXPECT_EQ(status, 0) << output;
  EXPECT_THAT(output, ContainsRegex("ci: passed +[0-9]+ s +[0-9]+ s +lint +./dev lint"));
  const auto first = calls();
  EXPECT_THAT(first, Not(HasSubstr("mutants")));
  EXPECT_EQ(run("").status, 0);
  EXPECT_EQ(calls(), first);
}

TEST_F(CiScript, SeedsThePropertyTestsFromTheCommit) {
  const auto commit = [&] {
    const auto made = shell_.run(
        "git init -q && git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m "
        "test");
    EXPECT_EQ(made.status, 0) << made.output;
  };
  const auto parameters = [&] {
    return shell_.run("RC_PARAMS= .ci/run test >log 2>&1; cat parameters").output;
  };
  commit();
  const auto first = parameters();
  EXPECT_THAT(first, ContainsRegex("^seed=[0-9]+ "));
  EXPECT_EQ(parameters(), first);
  commit();
  EXPECT_NE(parameters(), first);
}

TEST_F(CiScript, FailsAtTheEndIfAStepOfAnyJobFails) {
  for (const char* subcommand : {"test", "lint", "kill", "digests"}) {
    const auto [status, output] = run("--all", subcommand, 2);
    EXPECT_EQ(status, 1) << subcommand;
    EXPECT_THAT(output, ContainsRegex(std::string("ci: FAILED[^\n]*./dev ") + subcommand));
    EXPECT_THAT(calls(), HasSubstr("\ncontainers\n"));
  }
}

TEST_F(CiScript, AcceptsExitCode77OnlyIfTheListOfSkipsDoes) {
  EXPECT_EQ(run("kill", "kill", 77).status, 1);
  const auto [status, output] = run("full-disk", "full-disk", 77);
  EXPECT_EQ(status, 0);
  EXPECT_THAT(output, HasSubstr("ci: skipped"));
}

TEST_F(CiScript, ListsEveryJobOfTheFullRun) {
  const auto checks = [&] { return shell_.run("grep -v -e --build-only -e '^build ' calls | sort").output; };
  ASSERT_EQ(shell_.run("CI_SEED=7 .ci/run --all").status, 0);
  const auto all = checks();
  ASSERT_EQ(shell_.run("rm calls; CI_SEED=7 .ci/run $(.ci/run --list --all)").status, 0);
  EXPECT_EQ(checks(), all);
  EXPECT_EQ(run("nothing").status, 64);
}

}  // namespace
}  // namespace rules
