// raftsim run --real, as people run it.
#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <string>
#include <sys/wait.h>

#include "tests/isolation.hpp"

namespace {

using testing::HasSubstr;
using testing::Not;

struct Ran {
  int code;
  std::string said;
};

Ran raftsim(const std::string& words) {
  const auto command = LOCKD_BINARY_DIR "/raftsim " + words + " 2>&1";
  std::string said;
  FILE* const out = ::popen(command.c_str(), "r");
  std::array<char, 4096> chunk;
  for (std::size_t got; (got = std::fread(chunk.data(), 1, chunk.size(), out)) > 0;)
    said.append(chunk.data(), got);
  const int status = ::pclose(out);
  return {WIFEXITED(status) ? WEXITSTATUS(status) : -1, said};
}

const std::string kEveryFault = LOCKD_SOURCE_DIR "/scenarios/real/every-fault.json";

TEST(RunReal, PlaysEveryFaultAndJudgesWhatItsClientsSaw) {
  const auto ran = raftsim("run --real --lockd " LOCKD_BINARY_DIR "/skewed/lockd " + kEveryFault);
  EXPECT_EQ(ran.code, 0) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("REAL"));
  EXPECT_THAT(ran.said, Not(HasSubstr("NOT RUN"))) << "by a build whose clocks can be set";
}

TEST(RunReal, SaysWhatItCannotPlayAndPassesNothingThatItLeftOut) {
  const auto ran = raftsim("run --real --until 500ms --lockd " LOCKD_BINARY_DIR "/lockd " + kEveryFault);
  EXPECT_EQ(ran.code, 2) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("NOT RUN with real processes: clock.drift_ppm"));
  EXPECT_THAT(ran.said, HasSubstr("inconclusive: not supported with --real: clock.drift_ppm"));
}

TEST(RunReal, ServersFindAllTheirGroupsAgainAfterARestart) {
  const auto ran = raftsim("run --real --until 10s --lockd " LOCKD_BINARY_DIR "/lockd " LOCKD_SOURCE_DIR
                           "/scenarios/real/several-groups.json");
  EXPECT_EQ(ran.code, 0) << ran.said;
}

TEST(RunReal, DistantServersGrantFailOverAndCatchUp) {
  const auto ran = raftsim("run --real --lockd " LOCKD_BINARY_DIR "/lockd " LOCKD_SOURCE_DIR
                           "/scenarios/real/distant-servers.json");
  EXPECT_EQ(ran.code, 0) << ran.said;
}

std::string scenario_file(const std::string& keys) {
  const auto path = std::filesystem::temp_directory_path() / "real.json";
  std::ofstream(path) << R"({"raftsim": 1, "name": "x", )" << keys << "}";
  return path;
}

TEST(RunReal, StartsLockctlForACommandLineAndChecksItsExitCodes) {
  const auto ran = raftsim("run --real " + scenario_file(R"("cluster": {"servers": 1},
      "workload": [{"command": "lockctl once upload -- false", "clients": 3, "offset": "0s"}],
      "timeline": [{"at": "1s", "do": "heal"}], "expect": {"exit_codes": [0]})"));
  EXPECT_EQ(ran.code, 1) << ran.said;
  EXPECT_THAT(ran.said, testing::ContainsRegex("locks granted +1 +1\n"));
  EXPECT_THAT(ran.said, testing::ContainsRegex("exit 1: lockctl once upload -- false +3 +3\n"));
}

TEST(RunReal, CutsOffTheUsersProgramAndFailsWithIt) {
  const auto file =
      scenario_file(R"("cluster": {"servers": 1}, "workload": [{"program": "external", "clients": 1}],
      "timeline": [{"when": {"event": "lock_granted", "nth": 2}, "do": "partition", "shape": "isolate", "select": "holder:a"}])");
  const auto lost =
      raftsim("run --real " + file +
              " -- lockctl run -t 2s a -- sh -c '" LOCKD_BINARY_DIR "/lockctl run b -- true; sleep 60'");
  EXPECT_EQ(lost.code, 1);
  EXPECT_THAT(lost.said, HasSubstr("lockctl ended with exit status 122"));
  const auto early = raftsim("run --real " + file + " -- sh -c 'sleep 600 & echo $LOCKD_HTTP_URL'");
  EXPECT_EQ(early.code, 0) << early.said;
  EXPECT_THAT(early.said, HasSubstr("http://127.0.0.1:"));
  EXPECT_THAT(early.said, HasSubstr("before timeline[0] began"));
  EXPECT_EQ(raftsim("run " + file + " -- true").code, 64);
  EXPECT_EQ(raftsim("run --real " + file + " -- ./nowhere").code, 64);
}

TEST(RunReal, CountsTheLeasesThatTheUsersProgramLoses) {
  const auto file = scenario_file(
      R"("cluster": {"servers": 1}, "workload": [{"program": "idle"}], "expect": {"leases_lost": 0})");
  const auto ran = raftsim("run --real " + file + " -- lockctl acquire -t 1s a");
  EXPECT_THAT(ran.said, HasSubstr("leases_lost: 1, but"));
}

TEST(RunReal, RefusesWhatMakesNoSense) {
  EXPECT_EQ(raftsim("run --real --jobs 2 " + kEveryFault).code, 64);
  EXPECT_EQ(raftsim("run --until 2s " + kEveryFault).code, 64);
  const auto nowhere = raftsim("run --real --lockd ./nowhere " + kEveryFault);
  EXPECT_EQ(nowhere.code, 64);
  EXPECT_THAT(nowhere.said, HasSubstr("no such executable"));
}

TEST(RunReal, RefusesAProgramThatIsNoLockd) {
  const auto ran = raftsim("run --real --lockd /bin/true " + kEveryFault);
  EXPECT_EQ(ran.code, 64) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("--lockd /bin/true: not a lockd executable: --version printed 'true"));
}

// Left over: folders and processes that carry this one's mark.
TEST(RunReal, LeavesNothingBehindWhenItsTerminalGoes) {
  const std::string tmp = testing::TempDir() + "hangup";
  std::filesystem::remove_all(tmp);
  std::filesystem::create_directories(tmp);
  const auto command = "cd " + tmp + " || exit; TMPDIR=" + tmp +
                       " env --default-signal=HUP " LOCKD_BINARY_DIR
                       "/raftsim run --real --lockd " LOCKD_BINARY_DIR "/lockd " +
                       kEveryFault +
                       " >/dev/null 2>&1 & "
                       "until find . -name lockd.db | grep -q .; do kill -0 $! || exit; sleep 0.01; done; "
                       "kill -HUP $!; wait $!";
  const int status = std::system(command.c_str());
  EXPECT_EQ(WEXITSTATUS(status), 128 + SIGHUP) << "it had ended before the hangup";
  ASSERT_EQ(std::system("ps -eo args >/dev/null"), 0);
  EXPECT_TRUE(std::filesystem::is_empty(tmp));
  EXPECT_NE(std::system(("ps -eo args | grep -q '[l]ockd.*" + tmp + "'").c_str()), 0);
  std::filesystem::remove_all(tmp);
}

TEST(Raftsim, NamesTheNearestWord) {
  const auto said = [](const std::string& words) {
    const auto ran = raftsim(words);
    EXPECT_EQ(ran.code, 64) << ran.said;
    return ran.said;
  };
  EXPECT_THAT(said("rnu x.json"), HasSubstr("unknown subcommand 'rnu'; did you mean run?"));
  EXPECT_THAT(said("run x.json --sedes 1"), HasSubstr("unknown option --sedes; did you mean --seeds?"));
}

TEST(Raftsim, RefusesAnEmptyValueInOneLine) {
  for (const auto* words : {"run x.json --seeds ''", "run x.json --report ''", "shrink x.json --out ''",
                            "explore --budget ''", "check ''"}) {
    const auto ran = raftsim(words);
    EXPECT_EQ(ran.code, 64) << words << ": " << ran.said;
    EXPECT_THAT(ran.said, HasSubstr("must not be empty")) << words;
    EXPECT_EQ(std::ranges::count(ran.said, '\n'), 1) << ran.said;
  }
}

TEST(Raftsim, ExploresNoTermsBelowThoseOfItsLogs) {
  const auto ran = raftsim("explore --from figure-8 --terms 2");
  EXPECT_EQ(ran.code, 64) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("--terms 2: too low for --from figure-8, which starts in term 3"));
}

}  // namespace
