// Tests the help of raftsim, and its output to pipes and terminals.
#include <array>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <regex>
#include <sstream>
#include <string>
#include <sys/wait.h>
#include <unistd.h>

namespace raftsim::command_line {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// The name contains an escape sequence that sets the title of a terminal.
constexpr const char* kPassing = R"({"raftsim": 1, "name": "a\u001b]0;x\u0007b\u009b", "seeds": [1],
 "cluster": {"servers": 1, "clients": 1}, "workload": [{"program": "locks", "hold": "10ms"}],
 "timeline": [{"at": "1s", "do": "heal"}], "checks": [{"linearizable": "*"}], "limits": {"sim": "20s"}})";

// No cluster can reach this availability while its only server is down.
constexpr const char* kFailing = R"({"raftsim": 1, "name": "down", "seeds": [1],
 "cluster": {"servers": 1, "clients": 1}, "workload": [{"program": "locks"}],
 "timeline": [{"at": "1s", "do": "crash", "select": "server:1"}, {"at": "2s", "do": "heal"}],
 "checks": [{"availability_min": 0.99}], "limits": {"sim": "20s"}})";

// A lease of 2s is too short for this partition, and one of 20s is long enough.
constexpr const char* kCutOff = R"({"raftsim": 1, "name": "cut", "seeds": [1, 2, 3],
 "cluster": {"servers": 1, "clients": 2},
 "workload": [{"command": "lockctl run -t $ttl deploy -- sleep 9", "ttl": "2s"}],
 "timeline": [{"at": "4s", "do": "partition", "shape": "isolate", "select": "holder:deploy", "for": "4s"},
   {"at": "9s", "do": "heal"}], "expect": {"commands_killed": 0}})";

std::size_t occurrences(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (auto at = text.find(part); at != text.npos; at = text.find(part, at + 1)) ++count;
  return count;
}

class CommandLine : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(directory_);
    write("passing.json", kPassing);
    write("failing.json", kFailing);
    write("cut.json", kCutOff);
  }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  void write(const std::string& name, const std::string& text) const {
    std::ofstream(directory_ / name) << text;
  }

  // Runs a shell script in which `raftsim` is the program under test. Returns its output and errors.
  std::string shell(const std::string& script, int code = 0) const {
    const auto command = "cd '" + directory_.string() + "'; PATH='" LOCKD_BINARY_DIR "':$PATH; { " + script +
                         "; } </dev/null 2>&1";
    FILE* const out = ::popen(command.c_str(), "r");
    std::string text;
    std::array<char, 4096> chunk{};
    for (std::size_t got; (got = std::fread(chunk.data(), 1, chunk.size(), out)) > 0;)
      text.append(chunk.data(), got);
    const int status = ::pclose(out);
    EXPECT_TRUE(WIFEXITED(status) && WEXITSTATUS(status) == code) << script << ": " << text;
    return text;
  }

  std::string on_terminal(const std::string& arguments, int code) const {
    return shell("script -qec 'raftsim " + arguments + "' /dev/null", code);
  }

  // Returns what a reader of the named pipe `pipe` receives. The timeouts only end a hung test.
  std::string through_pipe(const std::string& pipe, const std::string& arguments) const {
    return shell("mkfifo " + pipe + "; timeout -s KILL 60 raftsim " + arguments +
                 " >/dev/null & timeout 60 cat " + pipe + "; wait $! && test -p " + pipe);
  }

 private:
  std::filesystem::path directory_ =
      std::filesystem::temp_directory_path() / ("raftsim-command-line-" + std::to_string(::getpid()));
};

TEST_F(CommandLine, HelpAndVersionAreAlsoSubcommands) {
  EXPECT_EQ(shell("raftsim help"), shell("raftsim --help"));
  EXPECT_EQ(shell("raftsim help run"), shell("raftsim run --help"));
  EXPECT_THAT(shell("raftsim help rnu", 64), HasSubstr("unknown subcommand 'rnu'; did you mean run?"));
  EXPECT_EQ(shell("raftsim version"), shell("raftsim --version"));
  EXPECT_EQ(shell("raftsim -V"), shell("raftsim --version"));
}

TEST_F(CommandLine, AScenarioFileCanBeNamedLikeASubcommand) {
  EXPECT_THAT(shell("cp passing.json help; raftsim run help -o json"), HasSubstr(R"("verdict":"pass")"));
}

TEST_F(CommandLine, EveryHelpPageHasExamplesAndFitsIn100Columns) {
  for (const std::string name :
       {"", "run", "replay", "report", "shrink", "sweep", "explore", "check", "selftest", "schema"}) {
    const auto page = shell("raftsim " + name + " --help");
    EXPECT_THAT(page, HasSubstr("\nExamples:\n  # ")) << name;
    std::istringstream lines(page);
    for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 100u) << line;
  }
}

TEST_F(CommandLine, ReportsAreWrittenIntoNamedPipes) {
  EXPECT_THAT(through_pipe("junit", "run passing.json --junit junit"), HasSubstr("</testsuites>"));
  EXPECT_THAT(through_pipe("summary", "run passing.json --markdown summary"), StartsWith("## raftsim: pass"));
  EXPECT_THAT(through_pipe("index.html", "run passing.json --report ."), HasSubstr("</html>"));
}

TEST_F(CommandLine, ThePathOfTheReportIsPrintedOnStandardError) {
  EXPECT_EQ(shell("raftsim run passing.json --report r.html >/dev/null"),
            "raftsim: wrote r.html/index.html\n");
  EXPECT_EQ(shell("raftsim report r.html -o all/ >/dev/null"), "raftsim: wrote all/index.html\n");
}

TEST_F(CommandLine, ACountOfOneHasASingularNoun) {
  const auto text = shell("raftsim run passing.json --report out && cat out/index.html out/summary.md");
  EXPECT_THAT(text, HasSubstr("\n1 seed in "));
  for (const auto* wrong : {"1 seeds in", "<b>1</b><span>seeds", "<b>1</b><span>scenarios"})
    EXPECT_THAT(text, Not(HasSubstr(wrong)));
}

TEST_F(CommandLine, ThePageShowsTheExitCodesOfEachCommandOnALineOfTheirOwn) {
  write("two.json", R"({"raftsim": 1, "name": "two", "workload": [
    {"command": "lockctl run a -- sleep 1"}, {"command": "lockctl run b -- sleep 1"}]})");
  const auto page = shell("raftsim run two.json --seeds 1 --report out >log && cat out/index.html");
  for (const std::string name : {"a", "b"})
    EXPECT_THAT(page, HasSubstr("<br/>exit codes of `lockctl run " + name));
}

TEST_F(CommandLine, AScenarioForWhichTheBudgetHadNoTimeDoesNotPass) {
  const auto text = shell(
      "sed '0,/\"name\": *\"/s//&second-/' passing.json >second.json; "
      "raftsim run passing.json second.json --budget 1us --report out; echo exit $?; "
      "raftsim report out; echo report $?");
  EXPECT_THAT(text, HasSubstr("no seed has run"));
  EXPECT_THAT(text, testing::AllOf(HasSubstr("exit 2\n"), HasSubstr("report 2\n")));
}

TEST_F(CommandLine, EachExamplePassesAndFailsWithAnotherValueOfItsSetting) {
  const std::pair<std::string, std::string> examples[] = {
      {"lease", "workload[0].ttl=30s"},  {"zones", "timeline[0].select=zone:east"},
      {"restart", "cluster.servers=1"},  {"skew", "clock.client_drift_ppm=-300000"},
      {"upload", "workload[0].ttl=15s"}, {"cron", "cluster.clients=1"}};
  for (const auto& [name, setting] : examples) {
    EXPECT_THAT(shell("raftsim init " + name + " -o " + name + " && raftsim run " + name),
                Not(HasSubstr("warning")));
    EXPECT_THAT(shell("raftsim run " + name + " --vary '" + setting + "'", 1), HasSubstr(" --vary ")) << name;
  }
  EXPECT_THAT(shell("raftsim init lease -o zones", 64), HasSubstr("exists already"));
}

TEST_F(CommandLine, TheExamplesOfRaftShowTheirEvents) {
  const auto events = [&](const std::string& name, int code) {
    return shell(
        "raftsim init " + name + " -o " + name + " && raftsim replay " + name + " --seed 1 --messages", code);
  };
  const auto election = events("election", 0);
  for (const auto* line : {"becomes a candidate  term 2, last entry ", "RequestVote  term 2, last entry ",
                           "vote_granted  to server ", "leader_elected  term 2, last entry "})
    EXPECT_THAT(election, HasSubstr(line));
  EXPECT_THAT(events("overwrite", 0), HasSubstr("overwrites its entries "));
  EXPECT_THAT(events("amnesia", 1), HasSubstr("violates raft_invariants: vote_forgotten"));
  shell("raftsim run amnesia --with sqlite", 1);
  shell("raftsim run amnesia --vary disk.forgets_votes=false");
}

TEST_F(CommandLine, CoverageIsShownOnlyForASearchOrOnRequest) {
  const auto noise = testing::ContainsRegex("ops_done|new states|node-hours|events/s|Faults by");
  EXPECT_THAT(shell("raftsim run failing.json --report r; raftsim report r; cat r/summary.md"), Not(noise));
  for (const auto* option : {"-v", "--swarm"})
    EXPECT_THAT(shell(std::string("raftsim run passing.json ") + option), HasSubstr("new states"));
  EXPECT_THAT(shell("raftsim report -v r", 1), HasSubstr("Faults by scenario"));
}

TEST_F(CommandLine, ValidateReportsEveryInvalidFileOfADirectory) {
  shell(
      "mkdir -p all/deep all/.git empty && cp passing.json all && cp failing.json all/deep && echo '{' "
      ">all/.git/x.json");
  EXPECT_EQ(shell("raftsim validate all"), "2 of 2 files are valid\n");
  // The report has a scenario file, which the next run must not pick up.
  EXPECT_THAT(shell("raftsim run all --report all/report; raftsim run all", 1), HasSubstr("\n2 seeds in "));
  write("all/a.json", "# comment\nraftsim: 1\n");
  write("all/b.json", R"({"raftsim": 1, "name": "b", "cluster": {"nodes": 3}})");
  write("all/c.json", R"({"raftsim": 1, "name": "c", "workload": [{"program": "locks", "lease": "2 min"}]})");
  for (const auto* verb : {"validate", "run"}) {
    const auto errors = shell(std::string("raftsim ") + verb + " all empty", 64);
    for (const auto* error : {"a.json:1:1: this is YAML", "did you mean 'servers'?", "did you mean 'ttl'?",
                              "empty: the directory has no"})
      EXPECT_THAT(errors, HasSubstr(error));
  }
  shell("sed -i s/lease/ttl/ all/c.json && raftsim validate all/c.json");
}

TEST_F(CommandLine, ASearchSaysEverywhereThatItIgnoresTheLimits) {
  const auto text = shell(
      "raftsim init && raftsim run scenario.json --swarm --no-expect --seeds 1 --report r --junit j "
      "--github");
  EXPECT_THAT(text,
              HasSubstr("passed the checks, but `expect` was NOT CHECKED (commands_killed, exit_codes)"));
  EXPECT_THAT(text, HasSubstr("::warning "));
  for (const auto* command : {"cat r/index.html", "cat r/summary.md", "raftsim report r"})
    EXPECT_THAT(shell(command), HasSubstr("NOT CHECKED")) << command;
  EXPECT_THAT(shell("cat j"), HasSubstr("<skipped "));
  EXPECT_THAT(shell("raftsim run scenario.json --swarm --no-expect --seeds 1 -o json"),
              HasSubstr(R"("unchecked_limits":["commands_killed",)"));
}

TEST_F(CommandLine, AVerdictNamesTheSkippedChecks) {
  shell(R"(sed -i 's/"seeds"/"skip": ["harm_explained"], &/' passing.json)");
  for (const auto* command : {"raftsim run passing.json --report r", "raftsim report r", "cat r/summary.md"})
    EXPECT_THAT(shell(command), HasSubstr("WITHOUT the check harm")) << command;
}

TEST_F(CommandLine, ARunThatALimitKillsIsAnError) {
  write("long.json",
        R"({"raftsim": 1, "name": "long", "workload": [{"program": "locks"}], "limits": {"sim": "100h"}})");
  EXPECT_THAT(shell("ulimit -c 0; ulimit -t 1; raftsim run long.json", 70),
              testing::AllOf(StartsWith("error "), HasSubstr("raise its limits")));
}

TEST_F(CommandLine, AComparisonBeginsWithItsTable) {
  EXPECT_THAT(shell("raftsim run passing.json --vary cluster.servers=1,3"), StartsWith("cluster.servers "));
}

constexpr const char* kGrid =
    "raftsim run --vary 'workload[0].ttl=2s,20s' --vary 'timeline[0].for=100ms,3s,4s' cut.json --seeds 1";

TEST_F(CommandLine, TwoSettingsGiveAGridAndEachViolationOnce) {
  const auto text = shell(kGrid + std::string(" 2>/dev/null"), 1);
  EXPECT_THAT(text, StartsWith("workload[0].ttl \\ timeline[0].for  100ms  3s         4s\n"
                               "2s                                 pass   violation  violation\n"
                               "20s                                pass   pass       pass\n"));
  EXPECT_EQ(occurrences(text, " violates "), 1u) << text;
  EXPECT_EQ(occurrences(shell(kGrid + std::string(" -v"), 1), " violates "), 2u);
  EXPECT_THAT(shell(kGrid + std::string(" -o json"), 1),
              AllOf(HasSubstr(R"("vary":{"workload[0].ttl":"20s","timeline[0].for":"3s"})"),
                    testing::EndsWith(R"({"grid":["workload[0].ttl","timeline[0].for"],"rows":["2s","20s"],)"
                                      R"("columns":["100ms","3s","4s"],"verdicts":)"
                                      R"([["pass","violation","violation"],["pass","pass","pass"]]})"
                                      "\n")));
}

TEST_F(CommandLine, TheFailureOfAGridIsReportedReplayedAndShrunk) {
  const std::string run = " cut.json --vary 'workload[0].ttl=2s' --vary 'timeline[0].for=3s' --seed 1";
  EXPECT_THAT(shell(kGrid + std::string(" --report r --junit j"), 1),
              HasSubstr("raftsim replay" + run + "\n"));
  EXPECT_THAT(shell("raftsim report r", 1), HasSubstr("raftsim replay" + run + "\n"));
  EXPECT_EQ(occurrences(shell("cat j"), "<testsuite "), 6u);
  EXPECT_THAT(shell("raftsim replay r/failure-1.json", 1), HasSubstr("7.000000s  end of: isolate"));
  EXPECT_THAT(shell("raftsim replay" + run, 1), HasSubstr("7.000000s  end of: isolate"));
  shell("raftsim shrink --budget 1ms -o small.json" + run);
  EXPECT_THAT(shell("raftsim replay small.json", 1), HasSubstr("7.000000s  end of: isolate"));
}

TEST_F(CommandLine, ARangeGivesTheNearestValuesThatPassAndFail) {
  const std::string run = "raftsim run cut.json --seeds 1 --vary 'timeline[0].for=";
  const auto text = shell(run + "100ms..4s'");
  std::smatch found;
  ASSERT_TRUE(std::regex_search(text, found, std::regex(R"(\nboundary: .*for=(\w+) passes, (\w+) fails\n)")))
      << text;
  const std::string passes = found[1], fails = found[2];
  EXPECT_THAT(text, HasSubstr("raftsim replay cut.json --vary 'timeline[0].for=" + fails + "'"));
  shell(run + fails + "'", 1);
  shell(run + passes + "'");
  EXPECT_THAT(
      shell(run + "4s..0.1s' -o json"),
      HasSubstr(R"({"search":"timeline[0].for","verdict":"pass","boundaries":[{"passes":")" + passes +
                R"(","fails":")" + fails + R"("}],"monotonic":true,"finished":true,"tried":{"100ms":)"));
}

TEST_F(CommandLine, AWarningIsPrintedForTheFirstVariantThatHasIt) {
  const auto text = shell("raftsim run cut.json --seeds 1 --vary 'workload[0].ttl=2s,30s,40s'", 1);
  EXPECT_THAT(text,
              StartsWith("raftsim: cut.json with workload[0].ttl=30s: warning: timeline[0] comes too early"));
  EXPECT_EQ(occurrences(text, "warning"), 1u) << text;
}

TEST_F(CommandLine, ARangeIsSearchedForEachValueOfAnotherSetting) {
  EXPECT_THAT(
      shell(
          "raftsim run cut.json --seeds 1 --vary 'timeline[0].for=100ms,4s' --vary 'workload[0].ttl=2s..3s'",
          1),
      AllOf(HasSubstr("\nwith timeline[0].for=100ms, no boundary: workload[0].ttl passes with all 9 values"),
            HasSubstr("\nwith timeline[0].for=4s, no boundary: workload[0].ttl fails with all 9 values")));
}

TEST_F(CommandLine, ASearchIsInconclusiveIfItsVerdictsAlternateOrOneIsMissing) {
  write("two.json", R"({"raftsim": 1, "name": "two", "seeds": [1], "cluster": {"servers": 1, "clients": 1},
    "workload": [{"command": "lockctl run a -- true"}], "expect": {"locks_granted": 2}})");
  EXPECT_THAT(shell("raftsim run two.json --vary cluster.clients=1..4", 2),
              HasSubstr("boundary: cluster.clients=1 fails, 2 passes\n"
                        "boundary: cluster.clients=2 passes, 3 fails\n"
                        "inconclusive: the verdicts do not change in one direction"));
  // No client holds the lock at first.
  EXPECT_THAT(shell("raftsim run cut.json --seeds 1 --vary 'timeline[0].at=10ms..4s'", 2),
              HasSubstr("inconclusive: timeline[0].at neither passes nor fails with 10ms"));
}

TEST_F(CommandLine, AWrongVariationIsRefusedBeforeAnySeedRuns) {
  const std::pair<std::string, std::string> refusals[] = {
      {"'workload[0].ttl=1ms..5s'", "1ms is out of range"},
      {"network.loss=0.1..0.5", "a range needs two different integers or durations"},
      {"cluster.servers=3..3", "a range needs two"},
      {"cluster.servers=1..1000000000000001", "a range needs two"},
      {"cluster.servers=1,1", "'1' is listed twice"},
      {"cluster.servers=$(seq -s, 1001)", "at most 1000 values"},
      {"'a\xFF=1'", "the path is not plain text"},
      {"cluster.servers", "expected PATH=VALUE"},
      {"a=1 --vary a=2", "names a twice"},
      {"a=1 --vary b=1 --vary c=1", "at most twice"},
      {"a=1..2 --vary b=1..2", "only one setting can have a range"},
      {"a=1..2 --junit j", "--junit cannot be combined with a range"},
      {"a=1..2 --report r", "--report cannot"},
      {"a=1..2 --markdown m", "--markdown cannot"},
      {"a=1..2 --real", "--real cannot"}};
  for (const auto& [arguments, error] : refusals) {
    const auto text = shell("raftsim run cut.json --vary " + arguments, 64);
    EXPECT_THAT(text, HasSubstr(error));
    EXPECT_EQ(occurrences(text, "\n"), 1u) << text;
  }
  EXPECT_THAT(shell("cat j"), HasSubstr("--junit cannot be combined"));
}

TEST_F(CommandLine, AReplayCallsEachClientByOneName) {
  EXPECT_THAT(shell("raftsim replay cut.json --seed 1", 1),
              AllOf(ContainsRegex("client [12]  deploy  acquire"), Not(HasSubstr("(now "))));
}

TEST_F(CommandLine, AReplayShowsOneClientOrOneLockWithTheFaults) {
  write("many.json", R"({"raftsim": 1, "name": "many", "cluster": {"servers": 1, "clients": 10}, "workload": [
    {"clients": [1], "command": "lockctl run token -- sleep 3"},
    {"clients": [2, 3, 4, 5, 6, 7, 8, 9, 10], "command": "lockctl run token/2 -- sleep 1"}],
    "timeline": [{"at": "2s", "do": "pause", "select": "server:1", "for": "1s"}, {"at": "4s", "do": "heal"}]})");
  const auto events = shell("raftsim replay many.json --seed 1 --client 1");
  for (const auto* line :
       {"client 1  starts ", "lock_granted token for client 1\n", "client 1  token  acquire",
        "FAULT pause server 1", "end of the pause", "client 1  exits with 0", "seed 1: pass"})
    EXPECT_THAT(events, HasSubstr(line));
  EXPECT_THAT(events, Not(ContainsRegex("client (10|2)|leader_elected")));
  // The end of a session names no lock.
  EXPECT_EQ(shell("raftsim replay many.json --seed 1 --lock token"),
            shell("raftsim replay many.json --seed 1 --client 1 | grep -v session_ended"));
  EXPECT_THAT(shell("raftsim replay many.json --seed 1 --client 2 --lock token"),
              HasSubstr("no event matches"));
}

TEST_F(CommandLine, AViolationOfSeveralSeedsIsStatedOnceInEveryOutput) {
  const auto text = shell("raftsim run cut.json --junit j --markdown m", 1);
  for (const auto& output :
       {text, shell("cat j"), shell("cat m"), shell("raftsim run cut.json --github | grep ^::")}) {
    EXPECT_EQ(occurrences(output, "raftsim replay "), 1u) << output;
    EXPECT_THAT(output, HasSubstr("the same in 2 more seeds: 2, 3"));
  }
}

TEST_F(CommandLine, AReasonForNoVerdictIsStatedOnce) {
  const auto idle = shell(
      "sed s/holder:deploy/holder:other/ cut.json >idle.json; raftsim run idle.json --markdown m; cat m");
  EXPECT_EQ(occurrences(idle, "its selector matched no machine"), 2u) << idle;
  EXPECT_THAT(shell("raftsim run cut.json --vary limits.events=100", 2),
              AllOf(HasSubstr("inconclusive: seed 1 and 2 more: "), Not(HasSubstr("seed 2"))));
}

TEST_F(CommandLine, OnlyManyWaitsHavePercentiles) {
  EXPECT_THAT(shell("raftsim run cut.json", 1),
              AllOf(HasSubstr("longest wait"), Not(ContainsRegex("median|p90|p99"))));
  write("crowd.json", R"({"raftsim": 1, "name": "crowd", "cluster": {"servers": 1, "clients": 10},
    "workload": [{"command": "lockctl run a -- true"}]})");
  EXPECT_THAT(shell("raftsim run crowd.json --seeds 1..4"),
              AllOf(HasSubstr("median"), Not(HasSubstr("p90"))));
  EXPECT_THAT(shell("raftsim run crowd.json --seeds 1..5"), AllOf(HasSubstr("p90"), Not(HasSubstr("p99"))));
}

TEST_F(CommandLine, TheHelpListsTheContributorCommandsLast) {
  EXPECT_THAT(
      shell("raftsim --help"),
      ContainsRegex("\n  version [^\n]*\n\nContributor commands:\n  sweep [^:]*explore [^:]*selftest "));
}

TEST_F(CommandLine, AnInvalidScenarioIsReportedInJunit) {
  write("broken.json", "{");
  shell("raftsim run broken.json --junit junit.xml", 64);
  EXPECT_THAT(shell("cat junit.xml"), HasSubstr("<error type=\"invalid\" message=\"broken.json:1:"));
}

TEST_F(CommandLine, NoFailureLeavesAnEarlierResult) {
  const std::string summaries = " --junit o/j --markdown o/m", pages = "o/index.html o/j ";
  const std::string all = pages + "o/m o/summary.md o/results.jsonl o/failure-1.json ";
  const std::pair<std::string, std::string> failures[] = {
      {"run missing.json --report o" + summaries, all},
      {"run passing.json --seeds x --report o" + summaries, all},
      {"run passing.json --jobs 0 --report o" + summaries, all},
      {"run passing.json --unknown --report o" + summaries, all},
      {"run passing.json --report passing.json" + summaries, "o/j o/m"},
      {"run --report o" + summaries, all},
      {"report missing -o o" + summaries, pages + "o/m o/summary.md"},
      {"check h --model bank --report o --junit o/j", pages + "o/summary.md"},
      {"check h --permits 0 --report o --junit o/j", pages}};
  shell("raftsim run failing.json --report o" + summaries + "; mv o earlier; test -s earlier/failure-1.json");
  for (const auto& [arguments, files] : failures) {
    shell("rm -rf o; cp -r earlier o; for f in " + files + "; do echo earlier >>$f; done");
    shell("raftsim " + arguments, 64);
    EXPECT_EQ(shell("grep -lsx earlier " + files + " || true"), "") << arguments;
  }
  EXPECT_THAT(shell("raftsim check h --model bank --report o; cat o/index.html"),
              HasSubstr("<p>--model: unknown"));
}

TEST_F(CommandLine, AFailureKeepsTheInputs) {
  shell("raftsim run failing.json --report r; cp r/failure-1.json saved");
  const std::string inputs = "cat passing.json r/results.jsonl r/failure-1.json";
  const auto before = shell(inputs);
  for (const auto* arguments :
       {"run --junit passing.json", "replay --history passing.json",
        "run passing.json --seeds x --markdown passing.json", "check passing.json --write passing.json",
        "check --write passing.json missing", "check --junit passing.json --modle mutex",
        "replay --trace passing.json 7", "run --sedes 1 --junit passing.json failing.json",
        "run --junit passing.json missing"})
    shell(std::string("raftsim ") + arguments, 64);
  EXPECT_EQ(shell(inputs), before);
  for (const auto* arguments : {"r missing -o r", "r --unknown -o r", "-o r", "-o r missing"})
    shell(std::string("raftsim report ") + arguments, 64);
  shell("raftsim report r -o r; cp saved r/failure-1.json");
  shell("raftsim run r/failure-1.json --report r", 1);
}

TEST_F(CommandLine, AnOutputReplacesOnlyAnEarlierOneOfItsKind) {
  shell("raftsim replay passing.json --seed 1 --history history");
  const std::pair<std::string, std::string> outputs[] = {
      {"run passing.json --junit o/x", "o/x"},
      {"run passing.json --markdown o/x", "o/x"},
      {"run passing.json --trace o/x", "o/x"},
      {"run passing.json --report o", "o/index.html"},
      {"run passing.json --report o", "o/summary.md"},
      {"run passing.json --report o", "o/results.jsonl"},
      {"run passing.json --report o", "o/failure-2.json"},
      {"replay passing.json --seed 1 --trace o/x", "o/x"},
      {"replay passing.json --seed 1 --history o/x", "o/x"},
      {"check history --write o/x", "o/x"},
      {"check history --junit o/x", "o/x"},
      {"check history --report o", "o/index.html"},
      {"shrink failing.json --seed 1 --budget 1ms -o o/x", "o/x"}};
  for (const auto& [arguments, file] : outputs) {
    shell("rm -rf o; mkdir o; raftsim " + arguments + " && raftsim " + arguments);
    EXPECT_THAT(shell("cp failing.json " + file + "; raftsim " + arguments, 64),
                HasSubstr(file + " already exists"));
    shell("cmp failing.json " + file);
  }
}

TEST_F(CommandLine, AnInvalidFileHidesNoOtherScenario) {
  write("broken.json", "{");
  EXPECT_THAT(shell("mkdir d; cp broken.json passing.json d; raftsim run d --report o --junit j", 64),
              HasSubstr("1 of 1 seeds passed"));
  EXPECT_THAT(shell("cat j"), testing::AllOf(HasSubstr(R"(tests="2" failures="0" errors="1")"),
                                             HasSubstr("invalid file: d/broken.json:1:")));
  EXPECT_THAT(shell("cat o/summary.md"), StartsWith("## raftsim: inconclusive"));
  EXPECT_THAT(shell("raftsim report o", 2), testing::AllOf(HasSubstr("invalid file: d/broken.json:1:"),
                                                           testing::Not(HasSubstr("--budget"))));
}

// Opening the pipe waits until raftsim reads its input.
TEST_F(CommandLine, AKilledCommandLeavesFilesThatSaySo) {
  for (const std::string verb : {"run", "check"}) {
    const auto files = shell(
        "rm -f p; mkfifo p; raftsim run passing.json --report o --junit o/j; "
        "echo earlier | tee -a o/j >>o/index.html; raftsim " +
        verb + " p --report o --junit o/j & exec 3>p; kill -KILL $!; wait; cat o/j o/index.html");
    EXPECT_THAT(files, Not(HasSubstr("earlier"))) << verb;
    EXPECT_THAT(files,
                testing::AllOf(HasSubstr(R"(<error type="unfinished")"), HasSubstr("raftsim: no result")))
        << verb;
  }
}

TEST_F(CommandLine, ShrinkDoesNotReadItsOutputBack) {
  EXPECT_THAT(shell("raftsim shrink failing.json --seed 1 --budget 1ms -o /dev/null"),
              HasSubstr("fails by availability_min"));
}

TEST_F(CommandLine, ShrinkSaysThatItLeavesAnAvailabilityFailureUnchanged) {
  EXPECT_THAT(shell("raftsim shrink failing.json --seed 1 -o same.json"),
              HasSubstr("wrote the run unchanged"));
}

TEST_F(CommandLine, AReportDoesNotCallRandomDelaysTheDefaultOnes) {
  write("slow.json", R"({"raftsim": 1, "name": "slow", "seeds": [1], "cluster": {"servers": 3, "clients": 1},
   "workload": [{"program": "register"}], "network": {"latency": {"uniform": ["1ms", "150ms"]}, "loss": 0.1},
   "timeline": [{"at": "5s", "do": "heal"}], "checks": [{"availability_min": 0.9}], "limits": {"sim": "60s"}})");
  shell("raftsim run slow.json --report report", 1);
  const auto page = shell("cat report/index.html");
  EXPECT_THAT(page, HasSubstr("availability_min"));
  EXPECT_THAT(page, Not(HasSubstr("default delays")));
  EXPECT_THAT(page, Not(HasSubstr("Smallest run")));
}

TEST_F(CommandLine, TextFromFilesIsEscapedOnATerminal) {
  write("unknown.json", R"({"raftsim": 1, "name": "s", "b\u009b": 1})");
  write("history.jsonl",
        R"({"client": 1, "key": "a\u001b]0;x\u0007b\u009b", "op": "read", "start": 0, "end": 1,)"
        R"( "ret": {"value": "never written"}})");
  const std::pair<const char*, int> runs[] = {{"run passing.json", 0},
                                              {"run passing.json --markdown /dev/tty", 0},
                                              {"run unknown.json", 64},
                                              {"check history.jsonl", 1}};
  for (const auto& [arguments, code] : runs) {
    const auto shown = on_terminal(arguments, code);
    EXPECT_THAT(shown, HasSubstr("b?")) << arguments;
    EXPECT_THAT(shown, Not(HasSubstr("\x1b]"))) << arguments;
    EXPECT_THAT(shown, Not(HasSubstr("\xc2\x9b"))) << arguments;
  }
  EXPECT_THAT(on_terminal("run passing.json --output json", 0), HasSubstr(R"(b\u009b")"));
  EXPECT_THAT(shell("raftsim run passing.json"), HasSubstr("a\x1b]0;x")) << "a pipe gets the exact bytes";
}

// The second client acquires during a partition, while the first still holds the lock.
constexpr const char* kTwoHolders =
    R"({:process 1, :type :invoke, :f :acquire, :value ["<b>" nil], :time 1000000}
{:process 1, :type :ok, :f :acquire, :value ["<b>" nil], :time 2000000}
{:process :nemesis, :type :info, :f "<i>", :time 3000000}
{:process 2, :type :invoke, :f :acquire, :value ["<b>" nil], :time 4000000}
{:process 2, :type :ok, :f :acquire, :value ["<b>" nil], :time 5000000}
)";

TEST_F(CommandLine, CheckReadsStoreDirectoriesAndGzip) {
  write("h", kTwoHolders);
  const auto output = shell("raftsim check h", 1);
  EXPECT_THAT(output, StartsWith("not linearizable: 2 operations, model mutex\n<b>: client 2's acquire"));
  EXPECT_EQ(shell("(head -n 2 h | gzip; tail -n 3 h | gzip) | raftsim check -", 1), output);
  shell("mkdir -p store/lock/1; ln -s lock/1 store/latest; gzip <h >store/latest/history.edn.gz");
  for (const auto* path : {"store", "store/latest", "store/lock/1/history.edn.gz"})
    EXPECT_EQ(shell(std::string("raftsim check ") + path, 1), output);
  EXPECT_THAT(shell("gzip <h | head -c 60 | raftsim check -", 64), HasSubstr("gzip data is truncated"));
  EXPECT_THAT(shell("mkdir run; touch run/test.jepsen; raftsim check run", 64),
              HasSubstr("test.jepsen is not supported"));
}

TEST_F(CommandLine, CheckReportsEachOfSeveralFiles) {
  write("bad", kTwoHolders);
  shell("head -n 2 bad >good; head -n 1 bad >open");
  shell("raftsim check good open", 2);
  shell("raftsim check good open missing", 64);
  EXPECT_THAT(shell("raftsim check good open missing bad --junit j.xml --report r", 1),
              HasSubstr("\nbad: not linearizable"));
  EXPECT_THAT(shell("cat j.xml"), HasSubstr(R"(tests="4" failures="1" errors="2")"));
  const auto page = shell("cat r/index.html");
  EXPECT_THAT(page, HasSubstr("<title>&lt;i&gt; from 0.003000s (line 3) to the end</title>"));
  EXPECT_THAT(page, HasSubstr("<td>&lt;b&gt;: acquire</td><td>0.004000s (line 4)</td>"));
  EXPECT_THAT(page, Not(HasSubstr("<i>")));
}

TEST_F(CommandLine, CheckBlamesAStaleReadAndNotTheCorrectOneBeforeIt) {
  write("h",
        "0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :write 2\n1 :ok :write 2\n"
        "2 :invoke :read nil\n2 :ok :read 2\n3 :invoke :read nil\n3 :ok :read 1\n");
  EXPECT_THAT(shell("raftsim check h --report r", 1),
              HasSubstr("\nclient 3's read returned \"1\" at line 8"));
  EXPECT_THAT(shell("cat r/index.html"),
              testing::ContainsRegex("class=\"why\">client 3[^\n]*\n<p>When client 3"));
}

// Each key has a write of 1 and then a read, which returns `value`.
std::string reads_of_keys(int first, int end, const std::string& value) {
  std::ostringstream events;
  for (int key = first; key < end; ++key) {
    events << "0 :invoke :write [" << key << " 1]\n0 :ok :write [" << key << " 1]\n"
           << "0 :invoke :read [" << key << " nil]\n0 :ok :read [" << key << " " << value << "]\n";
  }
  return events.str();
}

TEST_F(CommandLine, CheckCountsAllFailingKeysAndNamesTwenty) {
  write("one", reads_of_keys(0, 2, "1") + reads_of_keys(2, 3, "2"));
  EXPECT_THAT(shell("raftsim check one", 1), Not(HasSubstr("failing key")));
  write("many", reads_of_keys(0, 10, "1") + reads_of_keys(10, 31, "2"));
  const auto lists_keys = testing::ContainsRegex("21 failing keys: 10, 11, [0-9, ]*, 29 and 1 more");
  EXPECT_THAT(shell("raftsim check many --report r --junit j.xml", 1),
              testing::AllOf(HasSubstr("\n10: client 0's read"), lists_keys));
  EXPECT_THAT(shell("cat r/index.html"), lists_keys);
  EXPECT_THAT(shell("cat j.xml"), lists_keys);
}

TEST_F(CommandLine, CheckListsAKeyAsUndecidedIfItFailsOnlyUnderAnAssumption) {
  write("h",
        "process,type,f,key,value\n1,invoke,acquire,0,\n1,ok,acquire,0,false\n"
        "1,invoke,acquire,1,\n1,ok,acquire,1,\n2,invoke,acquire,1,\n2,ok,acquire,1,\n");
  EXPECT_THAT(shell("raftsim check h", 1), HasSubstr("1 failing key: \"1\"\n1 undecided key: \"0\"\n"));
  EXPECT_THAT(shell("raftsim check h --assume true-refusals", 1),
              HasSubstr("2 failing keys: \"0\", \"1\"\n"));
}

TEST_F(CommandLine, CheckPrintsOneJsonObjectForEachHistory) {
  write("bad", reads_of_keys(0, 2, "2"));
  shell("head -n 2 bad >good; head -n 1 bad >open");
  shell("raftsim check --output json good open 'no\"file' bad >out", 1);
  EXPECT_EQ(shell("jq -c '[.file, .verdict, .failing_keys, .undecided_keys]' out"),
            R"(["good","pass",null,null]
["open","inconclusive",null,null]
["no\"file","invalid",null,null]
["bad","violation",["0","1"],[]]
)");
  EXPECT_EQ(shell("tail -n 1 out | jq -r '.summary, .lines[]'"), shell("raftsim check bad", 1));
  EXPECT_THAT(shell("jq -r '.what // empty' out"), StartsWith("0: client 0's read"));
  EXPECT_THAT(shell("mkfifo p; timeout 60 raftsim check p --budget 50ms -o json", 2),
              StartsWith(R"({"file":"p","verdict":"inconclusive")"));
}

// Neither input ever ends. The timeouts only end a hung test.
TEST_F(CommandLine, CheckKeepsItsBudgetWhileItReads) {
  EXPECT_EQ(shell("mkfifo p; timeout 60 raftsim check p --budget 50ms --junit j.xml", 2),
            "undecided: the time limit was reached; raise --budget\n");
  EXPECT_THAT(shell("cat j.xml"), HasSubstr(R"(<error type="inconclusive")"));
  EXPECT_EQ(shell("timeout 10 raftsim check /dev/zero --memory 64M", 2),
            "undecided: the memory limit was reached; raise --memory\n");
}

TEST_F(CommandLine, ATakeoverThatNeverHappenedIsALowerBound) {
  const auto scenario = [](const std::string& options) {
    return R"({"raftsim": 1, "name": "x", "seeds": [1], "cluster": {"servers": 1},
      "workload": [{"command": "lockctl run db -- sleep 30", "offset": "1s"},
        {"command": "lockctl run )" +
           options + R"( db -- true", "offset": "10s"}],
      "timeline": [{"at": "5s", "do": "crash", "select": "all", "for": "30s"}],
      "expect": {"exit_codes": [0, 122, 125]}})";
  };
  write("leaves.json", scenario("-w 20s"));
  write("stays.json", scenario("--timeout 5m"));
  EXPECT_THAT(shell("raftsim run leaves.json"), HasSubstr("longest takeover at least "));
  EXPECT_THAT(shell("raftsim run leaves.json --output json"),
              ContainsRegex(R"("lower_bounds":[^}]*"longest_takeover_ms")"));
  EXPECT_THAT(shell("raftsim run stays.json"), ContainsRegex("longest takeover [0-9]"));
}

TEST_F(CommandLine, FaultsThatLastEquallyLongAreAllNamedAsTheCause) {
  write("both.json", R"({"raftsim": 1, "name": "x", "seeds": [1], "cluster": {"servers": 1},
    "workload": [{"command": "lockctl run -t 5s db -- sleep 20", "offset": "1s"}],
    "timeline": [{"at": "5s", "do": "delay", "select": "client:1", "by": "500ms", "for": "10s"},
      {"at": "5s", "do": "loss", "select": "client:1", "probability": 0.9, "for": "10s"}],
    "expect": {"commands_killed": 0}})");
  EXPECT_THAT(shell("raftsim run both.json | grep 'its cause'"),
              AllOf(HasSubstr("delayed"), HasSubstr("lost")));
}

TEST_F(CommandLine, CheckRefusesAnUnsupportedModelOrIsolationLevelByName) {
  EXPECT_THAT(shell("raftsim check h --model bank", 64), HasSubstr(R"(unknown model "bank")"));
  EXPECT_THAT(shell("raftsim check h --isolation read-committed", 64),
              HasSubstr(R"("read-committed" is not supported)"));
}

}  // namespace
}  // namespace raftsim::command_line
