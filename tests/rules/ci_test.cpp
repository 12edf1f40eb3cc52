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
[ "$1" != test ] || for preset in try release; do
  env | grep -e ^RC_PARAMS -e ^GTEST_ -e ^LOCKD_FUZZ -e ^LOCKD_SCHEDULES >>calls
  mkdir -p build/$preset/reports
  echo '<testsuite><testcase name="a" result="completed"/></testsuite>' >build/$preset/reports/a.xml
done
[ "$1" != "$FAILS" ] || exit "$STATUS"
)");
    const auto copied = shell_.run(
        "mkdir -p .ci tests/rules tests/sim build/release && chmod +x dev && "
        "ln -s /bin/true build/release/raftsim && ln -s /bin/true tests/sim/failed_seeds.sh && "
        "for file in .ci/run tests/skips.txt tests/rules/check_skips.sh; do cp \"$SOURCE/$file\" $file; "
        "done");
    ASSERT_EQ(copied.status, 0) << copied.output;
  }
  // The subcommand `fails` exits with `status`.
  Shell::Result run(const std::string& arguments, const std::string& fails = "", int status = 0) const {
    return shell_.run("rm -f calls; FAILS=" + fails + " STATUS=" + std::to_string(status) + " .ci/run " +
                      arguments);
  }
  std::string calls() const { return shell_.run("sed 's/ --output-junit.*//' calls | sort").output; }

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

TEST_F(CiScript, DependsNeitherOnTheCommitNorOnTheCallersSeeds) {
  ASSERT_EQ(run("").status, 0);
  const auto first = calls();
  const auto again = shell_.run(
      "rm calls; git init -q && git -c user.name=test -c user.email=test@example.org commit -q --allow-empty "
      "-m test && "
      "CI_SEED=5 RC_PARAMS=seed=5 LOCKD_FUZZ_SEED=5 LOCKD_SCHEDULES_FROM=5 GTEST_FILTER=None .ci/run");
  ASSERT_EQ(again.status, 0) << again.output;
  EXPECT_EQ(calls(), first);
  EXPECT_THAT(first, testing::AllOf(Not(HasSubstr("seed=")), Not(HasSubstr("search"))));
}

TEST_F(CiScript, RunsTheTimedTestsLastAndSearchesInTheFullRun) {
  ASSERT_EQ(shell_.run("CI_SEED=7 .ci/run --all").status, 0);
  EXPECT_THAT(shell_.run("tail -n 1 calls").output, testing::StartsWith("test --slow -L timed"));
  EXPECT_THAT(calls(), HasSubstr("\nsearch 30 7\n"));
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
  const auto checks = [&] {
    return shell_.run("sed '/--build-only/d; /^build /d; s/ --output-junit.*//' calls | sort").output;
  };
  ASSERT_EQ(shell_.run("CI_SEED=7 .ci/run --all").status, 0);
  const auto all = checks();
  ASSERT_EQ(shell_.run("rm calls; CI_SEED=7 .ci/run $(.ci/run --list --all)").status, 0);
  EXPECT_EQ(checks(), all);
  EXPECT_EQ(run("nothing").status, 64);
}

}  // namespace
}  // namespace rules
