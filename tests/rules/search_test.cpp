// tests/search, in a tree whose programs only log their arguments.
#include <gmock/gmock.h>

#include "tests/rules/shell.hpp"

namespace rules {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

// Every scenario executes line 1 of core/a.cpp, only `rare` executes line 2, and none executes line 3.
class Search : public testing::Test {
 protected:
  void SetUp() override {
    const auto [status, output] = shell_.run(R"sh(set -e
mkdir -p bin build/{try,release,coverage} core scenarios tests/sanitize
cp -r "$SOURCE"/tests/{search,lib} tests
program() { { echo '#!/bin/bash'; cat; } >"$1"; chmod +x "$1"; }
for name in common rare usual; do echo '{}' >scenarios/$name.json; done
echo '{"expect": {"fail": "overlap"}}' >scenarios/must-fail.json
seq 3 >core/a.cpp
git init -q; git add core; git -c user.name=test -c user.email=test@example.org commit -qm test
program build/release/raftsim <<'END'
echo "$*" >>calls
echo "{\"seed\": $4, \"verdict\": \"${VERDICT:-pass}\", \"check\": \"overlap\", \"why\": \"no majority\"}"
[ "$VERDICT" = violation ] && exit 1 || exit 2
END
program build/coverage/raftsim <<<'echo "$2" >"${LLVM_PROFILE_FILE%/*}/raw"'
program bin/llvm-profdata-22 <<<'cp "$5" "$4"'
program bin/llvm-cov-22 <<<'printf "SF:$PWD/core/a.cpp\nDA:1,7\nDA:2,$(grep -c rare "$7")\nDA:3,0\n"'
program tests/sanitize/simulator.sh <<<'[ $1 = --list ] && echo scenarios/usual.json || exit ${SANITIZER:-0}'
program bin/ctest <<'END'
echo '{"tests": [{"name": "some:Draws:1", "command": ["bin/tests", "--gtest_filter=Draws.One:Draws.Two"]}]}'
END
program bin/tests <<'END'
echo "$RC_PARAMS ${LOCKD_FUZZ_CASES:-all}" >>calls
printf '[ RUN      ] Draws.One\n[       OK ] Draws.One (1 ms)\n[ RUN      ] Draws.Two\n'
exit ${TESTS:-0}
END
)sh");
    ASSERT_EQ(status, 0) << output;
  }
  // Searches for a minute on one core, by a clock on which each trial takes a second.
  Shell::Result search(const std::string& variables = "") const {
    return shell_.run(variables + R"sh( PATH=$PWD/bin:$PATH PYTHONPATH=tests/search python3 -B -c '
import itertools, search, sys, types
search.WORKERS, search.time = 1, types.SimpleNamespace(monotonic=itertools.count().__next__)
sys.exit(search.main("HEAD", 1, 7))')sh");
  }

  Shell shell_;
};

TEST_F(Search, BeginsWithTheScenariosOfTheChangedLinesAndThenTriesEverything) {
  shell_.write("core/a.cpp", "4\n5\n6\n");
  const auto [status, output] = search();
  EXPECT_EQ(status, 0) << output;
  EXPECT_THAT(output, HasSubstr("no scenario executes core/a.cpp:3\n"));
  EXPECT_THAT(output, ContainsRegex("chaos +tried 3 of 3"));
  const auto calls = shell_.run("cat calls").output;
  EXPECT_THAT(calls, testing::StartsWith("run scenarios/rare.json"));
  EXPECT_THAT(calls, ContainsRegex("seed=[0-9]{4,} all\n"));
  EXPECT_THAT(calls, testing::Not(HasSubstr("must-fail")));
}

TEST_F(Search, SaysHowToFreezeAFailure) {
  const auto scenario = search("VERDICT=violation");
  EXPECT_EQ(scenario.status, 1);
  EXPECT_THAT(
      scenario.output,
      ContainsRegex("raftsim shrink scenarios/rare.json --seed [0-9]+ --with=swarm -o scenarios/regr"));
  const auto sanitized = search("SANITIZER=1");
  EXPECT_EQ(sanitized.status, 1);
  EXPECT_THAT(sanitized.output,
              ContainsRegex("simulator.sh build/asan/raftsim [0-9]+ scenarios/usual.json\n"));
  const auto property = search("TESTS=134");
  EXPECT_EQ(property.status, 1);
  EXPECT_THAT(property.output, ContainsRegex("failed_seeds.txt:\nDraws.Two [0-9]+\n"));
}

TEST_F(Search, DoesNotPassWithAnInconclusiveSeed) {
  const auto [status, output] = search("VERDICT=inconclusive");
  EXPECT_EQ(status, 2);
  EXPECT_THAT(output, HasSubstr("no majority"));
}

}  // namespace
}  // namespace rules
