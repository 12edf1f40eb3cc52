// ./dev, with a package manager and build tools that only log their arguments.
#include <gmock/gmock.h>

#include "tests/rules/shell.hpp"

namespace rules::dev_script {
namespace {

using testing::HasSubstr;
using testing::Not;

class DevScript : public testing::Test {
 protected:
  // PATH has only these programs. The files `installed` and `offered` list packages.
  void SetUp() override {
    const auto made = shell_.run(R"script(set -e
mkdir -p bin tests/released; cp "$SOURCE/dev" .; touch installed offered calls
for program in bash sh env dirname readlink nproc cat awk sed grep mkdir flock tail paste; do
  ln -s "$(command -v $program)" bin
done
program() { printf '#!/bin/sh\n%s\n' "$2" >"$1"; chmod +x "$1"; }
for name in apt-get cmake ninja; do program bin/$name "echo $name \"\$*\" >>calls"; done
program bin/id 'echo ${AS_USER:-0}'
program bin/dpkg-query '! grep -qxF "$4" installed || echo installed'
program bin/apt-cache '! grep -qxF "$2" offered || printf "%s:\n  Installed: (none)\n  Candidate: 1\n" "$2"'
program bin/ctest 'cat results; exit 8'
program bin/promtool :
program tests/released/build.sh :
)script");
    ASSERT_EQ(made.status, 0) << made.output;
  }
  Shell::Result dev(const std::string& arguments, const std::string& before = "") const {
    return shell_.run(before + "\nPATH=$PWD/bin ./dev " + arguments);
  }
  std::string calls() const { return read(shell_.folder() / "calls"); }

  Shell shell_;
};

TEST_F(DevScript, InstallsTheAlternativeThatAptOffers) {
  shell_.write("offered", "libboost-url1.81-dev\n");
  EXPECT_EQ(dev("build").status, 0);
  EXPECT_THAT(calls(), HasSubstr(" install libboost-url1.81-dev\n"));
  shell_.write("offered", "libboost-url-dev\n");
  EXPECT_EQ(dev("build").status, 0);
  EXPECT_THAT(calls(), HasSubstr(" install libboost-url-dev\n"));
}

TEST_F(DevScript, KeepsAnAlternativeThatIsInstalled) {
  shell_.write("offered", "libboost-url-dev\nmold\n");
  shell_.write("installed", "libboost-url1.81-dev\n");
  EXPECT_EQ(dev("build").status, 0);
  EXPECT_THAT(calls(), HasSubstr(" install mold\n"));
}

TEST_F(DevScript, BuildsWithoutAptOrWithoutTheRightToUseIt) {
  const auto [status, output] = dev("build", "export AS_USER=1000");
  EXPECT_EQ(status, 0);
  EXPECT_THAT(output, HasSubstr("run as root: apt-get install "));
  EXPECT_EQ(dev("build debug", "rm bin/apt-* bin/dpkg-query").status, 0);
  EXPECT_THAT(calls(), testing::AllOf(HasSubstr("ninja -C build/release"), HasSubstr("ninja -C build/debug"),
                                      Not(HasSubstr("apt-get"))));
}

TEST_F(DevScript, CMakeListsEveryMissingLibrary) {
  const auto [status, output] = shell_.run(
      "cmake -G Ninja -S \"$SOURCE\" -B objects -DCMAKE_DISABLE_FIND_PACKAGE_fmt=ON "
      "-DCMAKE_DISABLE_FIND_PACKAGE_CLI11=ON");
  EXPECT_NE(status, 0);
  EXPECT_THAT(output, testing::AllOf(HasSubstr("fmt 9 (libfmt-dev)"), HasSubstr("CLI11 2.1 (libcli11-dev)"),
                                     Not(HasSubstr("libssl-dev"))));
}

TEST_F(DevScript, TestShowsFailuresAndNotThePassedTests) {
  shell_.write("results",
               "      Start  1: Good.One\n"
               " 1/2 Test  #1: Good.One ..........   Passed    0.01 sec\n"
               " 2/2 Test  #2: Bad.One ...........***Failed    0.02 sec\n"
               "the reason\n"
               " 3/3 Test  #3: Bad.Two ....Subprocess aborted***Exception:   0.02 sec\n");
  const auto [status, output] = dev("test");
  EXPECT_NE(status, 0);
  EXPECT_THAT(output,
              HasSubstr("FAILED Bad.One: Failed    0.02 sec\nthe reason\nFAILED Bad.Two: Exception:"));
  EXPECT_THAT(output, Not(HasSubstr("Good.One")));
}

TEST_F(DevScript, TestRunsTheTiersThatWereRequestedAndNamesWhatItLeftOut) {
  const std::string passing = "printf '#!/bin/sh\\necho ctest \"$*\" >>calls\\n' >bin/ctest; : >calls";
  EXPECT_THAT(dev("test", passing).output, HasSubstr("left out the random searches"));
  EXPECT_THAT(calls(), testing::AllOf(HasSubstr("ctest --preset try\n"), Not(HasSubstr("release"))));
  EXPECT_THAT(dev("test --all", passing).output, Not(HasSubstr("left out")));
  EXPECT_THAT(calls(),
              testing::AllOf(HasSubstr("ctest --preset try\n"), HasSubstr("ctest --preset release\n")));
  EXPECT_EQ(dev("test --slow tests/released/", passing).status, 0);
  EXPECT_THAT(calls(),
              testing::AllOf(HasSubstr("ctest --preset release -L :released(/|$)\n"), Not(HasSubstr("try"))));
  EXPECT_THAT(dev("test core/nothing").output, HasSubstr("there is no directory tests/core/nothing"));
}

TEST_F(DevScript, TestIgnoresNoArgument) {
  const std::string passing =
      "mkdir -p tests/other; : >calls; "
      "printf '#!/bin/sh\\necho ctest \"$*\" >>calls; echo \" -R <regex> -V, --known <n>\"\\n' >bin/ctest";
  EXPECT_EQ(dev("test -R Name ./tests/released --known 1 --all", passing).status, 0);
  EXPECT_THAT(calls(), HasSubstr("ctest --preset release -L :released(/|$) -R Name --known 1\n"));
  for (const std::string arguments :
       {"released other", "released -V other", "--gtest_filter=Name", "--know", "-all"}) {
    EXPECT_EQ(dev("test " + arguments, passing).status, 1) << arguments;
    EXPECT_THAT(calls(), Not(HasSubstr("--preset"))) << arguments;
  }
}

TEST_F(DevScript, TestNeedsASelectedTestInOnlyOneTier) {
  shell_.write("bin/ctest", R"script(#!/bin/sh
[ "$1" != --help ] || { echo ' -R <regex>'; exit; }
[ "$2" = "$MATCHING" ] || { echo 'Total Tests: 0'; exit 8; }
)script");
  EXPECT_EQ(dev("test --all -R Name", "export MATCHING=try").status, 0);
  EXPECT_EQ(dev("test --all -R Name", "export MATCHING=release").status, 0);
  for (const std::string arguments : {"test --slow", "test --all", "check asan"}) {
    const auto [status, output] = dev(arguments + " -R Name", "export MATCHING=neither");
    EXPECT_EQ(status, 1) << arguments;
    EXPECT_THAT(output, HasSubstr("no test was selected"));
  }
}

TEST_F(DevScript, AWarningInAQuickTestIsAnErrorInCi) {
  const auto [status, output] = shell_.run(R"script(set -e
LOCKD_WERROR=ON cmake -S "$SOURCE" --preset try -B objects >/dev/null
ninja -C objects -t commands tests_core_json | grep -e ' -c .*test_core_json'
)script");
  EXPECT_EQ(status, 0);
  EXPECT_THAT(output, testing::AllOf(HasSubstr(" -Wall "), HasSubstr(" -Werror "), Not(HasSubstr(" -w "))));
}

// This reads only the generated build file, which is all that `./dev test DIR` consults.
TEST_F(DevScript, EveryDirectoryOfTestsHasATarget) {
  const auto [status, output] = shell_.run(R"script(set -e
cmake -G Ninja -S "$SOURCE" -B objects >/dev/null
for directory in $(cd "$SOURCE" && find tests -name '*_test.cpp' -printf '%h\n' | sort -u); do
  ninja -C objects -t query "${directory//\//_}" >/dev/null && echo found
done | uniq -c
)script");
  EXPECT_EQ(status, 0);
  EXPECT_THAT(output, testing::MatchesRegex(" *[1-9][0-9]+ found\n"));
}

TEST_F(DevScript, EveryRowNamesAFunctionOrAProgram) {
  const auto [status, output] = shell_.run(R"script(cd "$SOURCE"
scripts=$(awk -F '|' '/^TABLE$/ {exit} is_table && /^  [a-z]/ {print $NF} /<<.TABLE/ {is_table = 1}' dev)
[ "$(wc -w <<<"$scripts")" = "$(./dev help | grep -c '^  [a-z]')" ] || echo 'a row is malformed'
for script in $scripts; do
  [[ -x $script || $script = build/* || $script = true ]] || grep -q "^$script() {" dev || echo "$script"
done
)script");
  EXPECT_EQ(status, 0);
  EXPECT_EQ(output, "");
}

TEST_F(DevScript, PassesTheArgumentsAfterTheLongestName) {
  const std::string scripts =
      "mkdir -p tests/bench; echo 'echo \"$0 $*\"' | tee tests/bench.sh >tests/bench/tls.sh; "
      "chmod +x tests/bench.sh tests/bench/tls.sh";
  EXPECT_THAT(dev("bench tls 3", scripts).output, testing::EndsWith("tests/bench/tls.sh 3\n"));
  EXPECT_THAT(dev("bench 3").output, testing::EndsWith("tests/bench.sh 3\n"));
  EXPECT_THAT(dev("nothing").output, HasSubstr("unknown subcommand 'nothing'"));
}

}  // namespace
}  // namespace rules::dev_script
