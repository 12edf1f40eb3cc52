// tests/batches.cmake, which tells ctest how to run the tests, and the lists that it reads.
#include <cstdlib>
#include <gmock/gmock.h>

#include "tests/rules/shell.hpp"

namespace rules {
namespace {

using testing::HasSubstr;

// Its program has the tests Many.T1 to Many.T13, Draws.One and Draws.Two, and logs each run in one line.
class Batches : public testing::Test {
 protected:
  void SetUp() override {
    shell_.write("program", R"sh(#!/bin/bash
case $* in
  *list_tests*=-Many*) printf 'Draws.\n  One\n  Two\n' ;;
  *list_tests*=Draws*) printf 'Draws.\n  One\n  Two\n' ;;
  *list_tests*) printf 'Draws.\n  One\n  Two  # GetParam() = "a;b"\nMany.\n'; printf '  T%s\n' {1..13} ;;
  *) echo "${2#*=}" $RC_PARAMS ${LOCKD_FUZZ_CASES:-all} >>runs ;;
esac
)sh");
    shell_.write("CTestTestfile.cmake",
                 "include(" + shell_.folder().string() +
                     "/batches.cmake)\nlockd_batches(./program slow some * Draws.* reports)\n");
    ASSERT_EQ(shell_
                  .run("chmod +x program; cp -r \"$SOURCE\"/tests/{batches.cmake,lib} .; touch timed.txt "
                       "failed_seeds.txt")
                  .status,
              0);
  }
  std::string runs(const std::string& ctest) const {
    return shell_.run("unset RC_PARAMS ${!GTEST_*}; rm -f runs; " + ctest + " >log && sort runs || cat log")
        .output;
  }

  Shell shell_;
};

TEST_F(Batches, HaveEveryTestOnceWithAFixedSeedAndFewCases) {
  EXPECT_EQ(
      runs("ctest"),
      "Draws.One:Draws.Two seed=1 max_success=20 1000\n"
      "Many.T13 seed=1 max_success=20 1000\n"
      "Many.T1:Many.T2:Many.T3:Many.T4:Many.T5:Many.T6:Many.T7:Many.T8:Many.T9:Many.T10:Many.T11:Many.T12 "
      "seed=1 max_success=20 1000\n");
  EXPECT_EQ(runs("ctest -L random"), "Draws.One:Draws.Two seed=1 max_success=20 1000\n");
  EXPECT_EQ(runs("GTEST_FILTER=-Many.* ctest"), "Draws.One:Draws.Two seed=1 max_success=20 1000\n");
}

TEST_F(Batches, ReplayAFailedSeedWithAllCases) {
  shell_.write("failed_seeds.txt", "# A comment\nDraws.Two 4711\nscenarios/a.json 5\n");
  EXPECT_EQ(runs("ctest -R Draws"),
            "Draws.One:Draws.Two seed=1 max_success=20 1000\nDraws.Two seed=4711 all\n");
}

TEST_F(Batches, RefuseAFailedSeedThatTheyWouldNotReplay) {
  for (const std::string line :
       {"  Draws.Two 1", "\tDraws.Two 1", "Draws.Two 1 ", "Draws.Two 1 # why", " scenarios/a.json 1"}) {
    shell_.write("failed_seeds.txt", line + "\n");
    const auto [status, output] = shell_.run("ctest");
    EXPECT_NE(status, 0) << line;
    EXPECT_THAT(output, HasSubstr("failed_seeds.txt"));
  }
}

TEST_F(Batches, LeaveATimedTestToRunAlone) {
  shell_.write("timed.txt", "Draws.Two\n");
  EXPECT_EQ(runs("ctest -R Draws -LE timed"), "Draws.One seed=1 max_success=20 1000\n");
  EXPECT_EQ(runs("ctest -L timed"), "Draws.Two all\n");
  EXPECT_THAT(shell_.run("ctest -L timed --show-only=json-v1").output, HasSubstr("RUN_SERIAL"));
}

// This test is also its own sample, which exits if EXIT_SAMPLE asks for it.
TEST(TestProgram, FailsIfATestExitsBeforeTheOthersHaveRun) {
  if (std::getenv("EXIT_SAMPLE") != nullptr) std::exit(0);
  const auto program = std::filesystem::read_symlink("/proc/self/exe").string();
  const auto [status, output] = Shell().run("EXIT_SAMPLE=1 '" + program + "' --gtest_filter=TestProgram.*");
  EXPECT_EQ(status, 1);
  EXPECT_THAT(output, HasSubstr("exit() was called"));
}

// A renamed test would otherwise drop out of its list unnoticed.
TEST(ListedTests, Exist) {
  const auto [status, output] = Shell().run(R"sh(cd "$SOURCE/tests"
{ cut -d ' ' -f 1 failed_seeds.txt; cat timed.txt; } | grep -vE '^(#|$|scenarios/)' | while IFS= read -r name; do
  suite=${name%%.*} test=${name#*.}
  grep -rzqP --include='*_test.cpp' "\(\s*${suite##*/},\s*${test%%/*}[,)]" . || echo "$name does not exist"
  [[ $suite != */Parser ]] || grep -qF ".name = \"${test#*/}\"" fuzz/*.cpp || echo "$name is no fuzz target"
done)sh");
  EXPECT_EQ(status, 0);
  EXPECT_EQ(output, "");
}

}  // namespace
}  // namespace rules
