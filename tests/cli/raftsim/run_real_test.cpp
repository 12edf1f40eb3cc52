// raftsim run --real, as people run it.
#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <sstream>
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

// On a busy machine, a timed step may find no leader, or the operator still at an earlier step. The
// scenario's `require` must be met all the same.
void expect_pass_but_for_missed_steps(const Ran& ran) {
  std::istringstream lines(ran.said);
  int missed = 0;
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("  inconclusive: ")) continue;
    EXPECT_THAT(line, testing::ContainsRegex("^  inconclusive: timeline.* had no effect")) << ran.said;
    ++missed;
  }
  EXPECT_EQ(ran.code, missed == 0 ? 0 : 2) << ran.said;
}

std::string scenario_file(const std::string& keys) {
  const auto path = std::filesystem::temp_directory_path() / "real.json";
  std::ofstream(path) << R"({"raftsim": 1, "name": "x", )" << keys << "}";
  return path;
}

const std::string kEveryFault = LOCKD_SOURCE_DIR "/scenarios/real/every-fault.json";

TEST(RunReal, PlaysEveryFaultAndJudgesWhatItsClientsSaw) {
  const auto ran = raftsim("run --real --lockd " LOCKD_BINARY_DIR "/skewed/lockd " + kEveryFault);
  expect_pass_but_for_missed_steps(ran);
  EXPECT_THAT(ran.said, HasSubstr("REAL"));
  EXPECT_THAT(ran.said, Not(HasSubstr("NOT RUN"))) << "by a build whose clocks can be set";
}

TEST(RunReal, SaysWhatItCannotPlayAndPassesNothingThatItLeftOut) {
  const auto ran =
      raftsim("run --real --lockd " LOCKD_BINARY_DIR "/lockd " + scenario_file(R"("clock": {"drift_ppm": 100},
      "workload": [{"program": "locks"}], "timeline": [{"at": "500ms", "do": "heal"}])"));
  EXPECT_EQ(ran.code, 2) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("NOT RUN with real processes: clock.drift_ppm"));
  EXPECT_THAT(ran.said, HasSubstr("inconclusive: nothing to check: not supported with --real: clock.drift_ppm"));
}

TEST(RunReal, ServersFindAllTheirGroupsAgainAfterARestart) {
  const auto ran = raftsim("run --real --until 10s --lockd " LOCKD_BINARY_DIR "/lockd " LOCKD_SOURCE_DIR
                           "/scenarios/real/several-groups.json");
  expect_pass_but_for_missed_steps(ran);
}

TEST(RunReal, DistantServersGrantFailOverAndCatchUp) {
  const auto ran = raftsim("run --real --lockd " LOCKD_BINARY_DIR "/lockd " LOCKD_SOURCE_DIR
                           "/scenarios/real/distant-servers.json");
  expect_pass_but_for_missed_steps(ran);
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
  EXPECT_EQ(early.code, 2) << early.said;
  EXPECT_THAT(early.said, HasSubstr("the program never connected"));
  EXPECT_THAT(early.said, HasSubstr("http://127.0.0.1:"));
  EXPECT_THAT(early.said, HasSubstr("inconclusive: timeline[0] (isolate) had no effect"));
  EXPECT_EQ(raftsim("run " + file + " -- true").code, 64);
  EXPECT_EQ(raftsim("run --real " + file + " -- ./nowhere").code, 64);
}

TEST(RunReal, CountsTheLeasesThatTheUsersProgramLoses) {
  const auto file = scenario_file(
      R"("cluster": {"servers": 1}, "workload": [{"program": "idle"}], "expect": {"leases_lost": 0})");
  const auto ran = raftsim("run --real " + file + " -- lockctl acquire -t 1s a");
  EXPECT_THAT(ran.said, HasSubstr("leases_lost: 1, but"));
}

std::string script_file(const std::string& name, const std::string& lines) {
  const auto path = std::filesystem::temp_directory_path() / name;
  std::ofstream(path) << "#!/bin/sh\nPATH=" LOCKD_BINARY_DIR ":$PATH\ncd \"${RAFTSIM_SHARED:-.}\"\n"
                      << "await() { until \"$@\" 2>/dev/null; do sleep 0.05; done; }\n"
                      << lines;
  std::filesystem::permissions(path, std::filesystem::perms::owner_all);
  return path;
}

constexpr const char* kIsolatedServers = R"("timeline": [{"when": {"event": "lock_granted"},
    "do": "partition", "shape": "isolate", "select": "all", "clients": "both"}])";

// The connections between the servers break after 2 s.
TEST(RunReal, APartitionBetweenServersOutlastsTheirConnections) {
  const auto program = script_file("isolated.sh", R"sh(
      lockctl acquire -t 1h first || exit
      while lockctl --timeout 1s run probe -- true; do :; done
      ! lockctl --timeout 5s run late -- true)sh");
  const auto ran = raftsim("run --real " + scenario_file(kIsolatedServers) + " -- " + program);
  EXPECT_EQ(ran.code, 0) << ran.said;
}

TEST(RunReal, APartitionThatDoesNotHoldIsAnInternalError) {
  // Without --advertise, a server tells the others its port behind the relay.
  const auto leaky = script_file("leaky-lockd", R"sh(
      [ "$1" = --version ] && exec lockd "$1"
      data=$3 own=$5
      shift 7
      exec lockd -v --data "$data" --listen "$own" --id "${data##*server}" "$@")sh");
  const auto program = script_file("busy.sh", "for i in $(seq 200); do lockctl run a -- sleep 0.1; done");
  const auto ran =
      raftsim("run --real --lockd " + leaky + " " + scenario_file(kIsolatedServers) + " -- " + program);
  EXPECT_EQ(ran.code, 70) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("although it had been cut off from a majority"));
}

TEST(RunReal, WorkThatOverlapsIsAViolation) {
  const auto ran = raftsim("run --real " + scenario_file(R"("cluster": {"servers": 1},
      "workload": [{"command": "lockctl acquire -t 3s job && sleep 8", "clients": 2, "offset": "0s"}],
      "timeline": [{"at": "1s", "do": "heal"}])"));
  EXPECT_EQ(ran.code, 1) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("violates overlap"));
  EXPECT_THAT(ran.said, HasSubstr("the script caused it"));
}

// The first copy reads the counter and is paused. The second increments it, and ends the pause.
Ran run_stale_writer(const std::string& fence) {
  const auto file = scenario_file(R"("cluster": {"servers": 1}, "timeline": [
      {"when": {"event": "lock_granted", "where": {"lock": "read"}}, "do": "pause", "select": "holder:read"},
      {"when": {"event": "lock_granted", "where": {"lock": "written"}}, "do": "heal"}])");
  const auto worker = script_file("worker.sh", "access() { " + fence + R"sh( "$@"; }
      # A shell whose child is stopped between vfork and exec waits in state D.
      is_paused() {
        for pid in $(cat first) $(cat /proc/$(cat first)/task/*/children); do
          grep -qs '^State:.T' /proc/$pid/status && return
        done
        false
      }
      if [ $RAFTSIM_CLIENT = 1 ]; then echo $$ >first; else await is_paused; fi
      token=$(lockctl acquire -t 9s counter) && touch counter || exit
      value=$(access tail -n 1 counter)
      [ $RAFTSIM_CLIENT = 2 ] || { lockctl acquire -t 1h read; await test -s counter; }
      access sh -c "echo $((${value:-0} + 1)) >>counter"
      [ $RAFTSIM_CLIENT = 1 ] || lockctl acquire -t 1h written)sh");
  return raftsim("run --real --copies 2 --check " LOCKD_SOURCE_DIR "/docs/examples/counter/check.sh " + file +
                 " -- " + worker);
}

TEST(RunReal, TheCheckFindsALostUpdateAndTheResultNamesTheFault) {
  const auto ran = run_stale_writer("");
  EXPECT_EQ(ran.code, 1) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("check: the counter is 1 after 2 increments"));
  EXPECT_THAT(ran.said, HasSubstr("client 1  lost its lease of counter"));
  EXPECT_THAT(ran.said, HasSubstr("timeline[0] (pause client 1 from"));
}

TEST(RunReal, FencingKeepsTheUpdate) {
  const auto ran = run_stale_writer("lockctl fence ./token --token $token --");
  EXPECT_EQ(ran.code, 0) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("client 1: lockctl: stale token"));
  EXPECT_THAT(ran.said, testing::ContainsRegex("and [4-9] recorded calls"));
}

// The first copy keeps the lock until the second has failed to get it, and has then done `then`.
std::string late_worker(const std::string& then) {
  return script_file("worker.sh", R"sh(
      trap 'lockctl release a; touch has-ended' EXIT
      [ $RAFTSIM_CLIENT = 1 ] && lockctl acquire a && touch is-held && await test -e has-ended && exit
      await test -e is-held
      lockctl acquire -n a )sh" + then);
}

TEST(RunReal, WorkAfterAFailedAcquireIsExplainedAndSaved) {
  const auto file = scenario_file(R"("cluster": {"servers": 1})");
  const auto ran = raftsim("run --real --copies 2 " + file + " -- " + late_worker("; sleep 0.5"));
  EXPECT_EQ(ran.code, 1) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("client 2 continued without the lock after `lockctl acquire -n a` had exited with 124"));
  EXPECT_THAT(ran.said, testing::ContainsRegex("client 1 +WORKS under a .*client 2 +WORKS WITHOUT a"));
  const std::string label = "to run its faults again: raftsim ";
  const auto command = ran.said.substr(ran.said.find(label) + label.size());
  EXPECT_THAT(raftsim(command.substr(0, command.find('\n'))).said, HasSubstr("violates overlap"));
}

TEST(RunReal, AReleaseWithAnEmptyTokenShowsWorkToo) {
  const auto file = scenario_file(R"("cluster": {"servers": 1})");
  const auto worker = late_worker("; sleep 0.5; lockctl release --token '' a; trap 'touch has-ended' EXIT; true");
  EXPECT_THAT(raftsim("run --real --copies 2 " + file + " -- " + worker).said, HasSubstr("violates overlap"));
}

TEST(RunReal, TheRenewerOfACopyThatHasExitedReleasesItsLock) {
  const auto file = scenario_file(R"("cluster": {"servers": 1})");
  const auto worker = script_file("worker.sh", "lockctl acquire --while-pid $$ -w 20s a || exit; sleep 0.2");
  const auto ran = raftsim("run --real --copies 3 " + file + " -- " + worker);
  EXPECT_EQ(ran.code, 0) << ran.said;
}

TEST(RunReal, SeveralSeedsGetOneSummaryInEveryFormat) {
  const auto file = scenario_file(R"("cluster": {"servers": 1})");
  const auto report = std::filesystem::temp_directory_path() / "report";
  const auto ran = raftsim("run --real --seeds 1..3 --copies 2 --github --report " + report.string() + " --junit " +
                           (report / "junit.xml").string() + " " + file + " -- " + late_worker("; sleep 0.5"));
  EXPECT_EQ(ran.code, 1) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("0 of 3 seeds passed"));
  EXPECT_THAT(ran.said, testing::ContainsRegex("::error .*violates overlap"));
  for (const char* name : {"junit.xml", "index.html", "summary.md"}) {
    std::ostringstream text;
    text << std::ifstream(report / name).rdbuf();
    EXPECT_THAT(text.str(), HasSubstr("WORKS WITHOUT a")) << name;
    EXPECT_THAT(text.str(), Not(HasSubstr("raftsim replay"))) << name;
  }
  EXPECT_TRUE(std::filesystem::exists(report / "faults-1.json"));
}

TEST(ShrinkReal, RemovesTheFaultsThatDoNotMatter) {
  const auto file = scenario_file(R"("cluster": {"servers": 1}, "timeline": [
      {"at": "0s", "do": "delay", "select": "client:1", "by": "1ms", "for": "200ms"},
      {"at": "0s", "do": "partition", "shape": "isolate", "select": "client:2", "for": "1m"}])");
  const auto worker = script_file("worker.sh", "[ $RAFTSIM_CLIENT = 1 ] || lockctl --timeout 2s run a -- true");
  const auto out = (std::filesystem::temp_directory_path() / "small.json").string();
  const auto ran = raftsim("shrink --real --copies 2 " + file + " -o " + out + " -- " + worker);
  EXPECT_EQ(ran.code, 0) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("after:  1 fault, which fails in 5 of 5 further runs"));
  std::ostringstream text;
  text << std::ifstream(out).rdbuf();
  EXPECT_THAT(text.str(), HasSubstr(R"("select": "client:2", "for": "15s")"));
}

// The event comes late, because `for` must count from there.
TEST(RunReal, ACrashedCopyStartsAgainAfterItsTime) {
  const auto file = scenario_file(R"("cluster": {"servers": 1}, "workload": [],
      "timeline": [{"when": {"event": "lock_granted"}, "do": "crash", "select": "client:5", "for": "1s"}])");
  const auto worker = script_file("worker.sh", R"sh(
      millis() { date +%s%3N; }
      [ $RAFTSIM_CLIENT = $RAFTSIM_COPIES ] || exit 0
      [ -e before ] && exec test $(($(millis) - $(cat before))) -ge 900
      sleep 1
      millis >before
      env -i sleep 600 &
      echo $! >child
      lockctl acquire -t 1h a
      wait)sh");
  const auto check = script_file("check.sh", R"sh(! grep -qs '^State:.[RS]' /proc/$(cat child)/status)sh");
  const auto ran = raftsim("run --real --copies 5 --check " + check + " " + file + " -- " + worker);
  EXPECT_EQ(ran.code, 0) << ran.said;
  const auto few = raftsim("run --real --copies 4 " + file + " -- true");
  EXPECT_EQ(few.code, 64);
  EXPECT_THAT(few.said, HasSubstr("expected client:1 to client:4"));
}

TEST(RunReal, APartitionCutsOffOneCopyAndNoOther) {
  const auto file = scenario_file(R"("cluster": {"servers": 1},
      "timeline": [{"when": {"event": "lock_granted"}, "do": "partition", "shape": "isolate", "select": "holder:a"}])");
  const auto worker = script_file("worker.sh", R"sh(
      [ $RAFTSIM_CLIENT = 1 ] && await test -e is-cut && exec lockctl run b -- true
      lockctl acquire -t 1h a || exit
      for i in $(seq 500); do lockctl --timeout 1s run c -- true || exec touch is-cut; done
      exit 1)sh");
  const auto ran = raftsim("run --real --copies 2 " + file + " -- " + worker);
  EXPECT_EQ(ran.code, 0) << ran.said;
}

TEST(RunReal, AProcessThatEscapesTheFaultsIsNoPass) {
  const auto file = scenario_file(R"("cluster": {"servers": 1},
      "timeline": [{"at": "0s", "do": "delay", "select": "client:1", "by": "1ms"}])");
  const auto orphan =
      script_file("orphan.sh", "await test -e is-orphan; lockctl run a -- true; touch has-run");
  const auto parent = script_file("parent.sh", "(env -u RAFTSIM_MACHINE " + orphan + R"sh( &)
      touch is-orphan
      await test -e has-run)sh");
  const auto ran = raftsim("run --real " + file + " -- " + parent);
  EXPECT_EQ(ran.code, 2) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("it escaped the faults"));
}

TEST(RunReal, AProgramThatNeverFinishesOrACheckThatCannotRunIsNoPass) {
  const auto crashed = raftsim("run --real " + scenario_file(R"("cluster": {"servers": 1},
      "timeline": [{"at": "0s", "do": "crash", "select": "client:1"}])") +
                               " -- sleep 600");
  EXPECT_EQ(crashed.code, 2) << crashed.said;
  EXPECT_THAT(crashed.said, HasSubstr("no copy of the program has finished"));
  const auto unchecked =
      raftsim("run --real --check ./nowhere " + scenario_file(R"("cluster": {"servers": 1})") + " -- true");
  EXPECT_EQ(unchecked.code, 2) << unchecked.said;
  EXPECT_THAT(unchecked.said, HasSubstr("correct --check"));
}

TEST(RunReal, AProgramThatNoFaultReachesOrThatHangsIsNoPass) {
  const auto program = script_file("quick.sh", "lockctl run a -- true");
  const auto spared =
      raftsim("run --real " +
              scenario_file(R"("cluster": {"servers": 1, "clients": 1}, "workload": [{"program": "locks"}],
      "timeline": [{"at": "0s", "do": "delay", "select": "client:1", "by": "1ms"}, {"at": "1s", "do": "heal"}])") +
              " -- " + program);
  EXPECT_EQ(spared.code, 2) << spared.said;
  EXPECT_THAT(spared.said, HasSubstr("no fault reached your program"));
  const auto hung =
      raftsim("run --real " + scenario_file(R"("cluster": {"servers": 1}, "limits": {"wall": "1s"})") +
              " -- sleep 600");
  EXPECT_EQ(hung.code, 2) << hung.said;
  EXPECT_THAT(hung.said, HasSubstr("exceeded limits.wall"));
}

// The write is already due when the pause ends.
TEST(RunReal, PausedWorkResumesBeforeTheLockctlThatWouldStopIt) {
  const auto program = script_file("late.sh", R"(cd $RAFTSIM_SHARED
    lockctl run -t 9s a -- sh -c 'sleep 5; /bin/true; /bin/true; /bin/true; : >written' || :)");
  const auto ran = raftsim("run --real " + scenario_file(R"("cluster": {"servers": 1},
      "timeline": [{"at": "3s", "do": "pause", "select": "holder:a", "for": "10s"}])") +
                           " --check 'test -e $RAFTSIM_SHARED/written' -- " + program);
  EXPECT_EQ(ran.code, 0) << ran.said;
  EXPECT_THAT(ran.said, testing::ContainsRegex("faults: [a-z_]*pauses 1\n.*leases lost 1"));
}

TEST(RunReal, SaysHowToAcceptTheStopOfAScript) {
  const auto program = script_file("stopped.sh", "lockctl run a -- true; kill $$");
  const auto ran = raftsim("run --real " + scenario_file(R"("cluster": {"servers": 1})") + " -- " + program);
  EXPECT_EQ(ran.code, 1) << ran.said;
  EXPECT_THAT(ran.said, HasSubstr("[ $? = 143 ]"));
}

TEST(RunReal, RefusesWhatMakesNoSense) {
  EXPECT_THAT(raftsim("run --real --until 1s " + kEveryFault).said, HasSubstr("would leave out timeline["));
  EXPECT_THAT(raftsim("run --real --copies 2 " + kEveryFault).said, HasSubstr("--copies needs a program"));
  EXPECT_THAT(raftsim("run --real --with groups " + kEveryFault).said, HasSubstr("only chaos applies"));
  EXPECT_THAT(raftsim("run " + scenario_file(R"("workload": [])")).said, HasSubstr("has no workload"));
  EXPECT_EQ(raftsim("run --real --swarm " + kEveryFault).code, 64);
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
