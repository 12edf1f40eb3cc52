// Tests workloads that are command lines, and the figures that the end of a run cuts off.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>
#include <tuple>

#include "sim/shrink/shrink.hpp"
#include "sim/world/world.hpp"
#include "tests/isolation.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim::command_lines {
namespace {

using nlohmann::json;
using testing::HasSubstr;

std::string file_with(const std::string& keys) {
  return R"({"raftsim": 1, "name": "x", )" + keys + "}";
}

RunResult play(const std::string& keys, std::uint64_t seed = 1) {
  const auto scenario = parse_scenario(file_with(keys), "s.json");
  EXPECT_TRUE(scenario.ok()) << scenario.error();
  return run_seed(scenario.value(), seed);
}

std::string one_line(const std::string& line) {
  return R"("workload": [{"command": )" + json(line).dump() +
         R"(}], "timeline": [{"at": "7s", "do": "heal"}])";
}

std::map<std::string, std::uint64_t> exits_of(const RunResult& result) {
  std::map<std::string, std::uint64_t> exits;
  for (const auto& [key, count] : result.figures) {
    if (const auto exit = exit_of_key(key)) exits[exit->end] += count;
  }
  return exits;
}

std::string verdict_of(const RunResult& result) {
  return result.violation ? "violation" : result.inconclusive ? "inconclusive" : "pass";
}

// `./dev questions` asks real processes too.
TEST(CommandLines, AnswerAnOperatorsQuestionsAsCalculated) {
  std::ifstream file(LOCKD_SOURCE_DIR "/tests/scripts/questions.json");
  const auto questions = json::parse(file);
  ASSERT_GE(questions.size(), 16u);
  for (const auto& question : questions) {
    SCOPED_TRACE(question["name"].get<std::string>());
    const auto keys = question["scenario"].dump();
    const auto result = play(keys.substr(1, keys.size() - 2));
    const auto& answer = question["answer"];
    EXPECT_EQ(verdict_of(result), answer["verdict"].get<std::string>());
    EXPECT_EQ(json(exits_of(result)), answer["exits"]);
    for (const auto& [name, value] : answer["figures"].items()) {
      const bool is_time = name.ends_with("_ms");
      EXPECT_NEAR(static_cast<double>(result.figures.at(name.substr(0, name.size() - (is_time ? 3 : 0)))),
                  value.get<double>(), is_time ? 1000 : 0)
          << name;
    }
  }
}

TEST(CommandLines, EndWithTheCodeThatAShellWouldHave) {
  for (const auto& [line, code] : std::vector<std::pair<std::string, std::string>>{
           {"lockctl run a -- false", "1"},
           {"lockctl run a -- false || exit 7; true", "7"},
           {"lockctl run a -- false && exit 7; true", "0"},
           {"lockctl status a # or b", "1"},
           {"t=\"$(lockctl acquire a)\" && lockctl release a --token=$t", "0"},
           {"t=$(lockctl acquire -t 10s a) && lockctl status a && lockctl release a --token \"$t\"", "0"},
           {"lockctl release a", "1"},
           {"t=$(lockctl acquire --owner o a) && lockctl release a --token $t", "0"},
           {"lockctl acquire a && sleep 70 && lockctl release a", "0"},
           {"lockctl acquire a; lockctl release a; lockctl release a", "1"},
           {"lockctl acquire -S 2 a; lockctl acquire -S 2 a; lockctl release a && lockctl release a", "0"},
           {"lockctl acquire -t 10s a; sleep 11; lockctl status a --set done", "1"},
           {"lockctl acquire a; lockctl release a; lockctl status a --set done", "0"},
           {"lockctl acquire a; lockctl release a && sleep 70 && lockctl run -n a -- true", "0"},
           {"lockctl acquire -t 10s a && lockctl release a", "0"},
           {"lockctl acquire -t 10s a; sleep 11; lockctl release a", "1"},
           {"lockctl acquire a; lockctl run -n -E 9 a -- true", "9"},
           {"lockctl acquire --while-pid=$$ -t 2s a && sleep 5 && lockctl release a", "0"},
           {"trap 'lockctl release a --token $t' EXIT; t=$(lockctl acquire a); exit 7", "7"},
           {"lockctl acquire -t 10s a; lockctl run -n -E 9 a -- true", "9"}})
    EXPECT_THAT(exits_of(play(one_line(line))), testing::ElementsAre(testing::Pair(code, 1))) << line;
}

TEST(CommandLines, RefuseWhatTheSimulatorCannotDo) {
  for (const auto& [line, error] : std::vector<std::pair<std::string, std::string>>{
           {"lockctl run a -- make", "the work is `sleep DURATION`, `true` or `false`"},
           {"lockctl kv get a", "a scenario supports run"},
           {"lockctl run --history h a -- true", "would read or write a file"},
           {"lockctl --endpoints a:1 run a -- true", "--endpoints is not supported"},
           {"lockctl run --bogus a -- true", "--bogus"},
           {"lockctl run -t $ttl a -- true", "ttl"},
           {"lockctl run a -- true > log", ">"},
           {"lockctl run -t 2s -k 2s a -- true", "at least half of the lease"},
           {"lockctl acquire --while-pid 7 a", "only with $$"},
           {"lockctl acquire a$$", "$$ is supported only in"},
           {"lockctl acquire --while-pid $$ a; lockctl run a -- true", "cannot request a again"},
           {"trap 'lockctl release a' TERM", "trap is supported only as"},
           {"trap '' EXIT", "trap is supported only as"},
           {"trap 'lockctl release a; true' EXIT", "trap is supported only as"},
           {"sleep 1", "expected a line that calls lockctl"}}) {
    const auto said = scenario_error(file_with(one_line(line)));
    EXPECT_THAT(said, HasSubstr("workload[0].command: ")) << line;
    EXPECT_THAT(said, HasSubstr(error));
  }
}

// The second client waits for the lock a from 2s on.
RunResult play_script(const std::string& line, const std::string& faults = "") {
  return play(R"("workload": [{"command": )" + json(line).dump() + R"(, "offset": "1s"},
      {"command": "lockctl run a -- true", "offset": "2s"}], "checks": ["harm_explained"],
      "timeline": [)" +
              faults + R"({"at": "80s", "do": "heal"}])");
}

TEST(RenewedScripts, KeepTheirLockForAsLongAsTheirFormSays) {
  for (const auto& [line, wait] : std::vector<std::pair<std::string, double>>{
           {"lockctl acquire a || exit; trap 'lockctl release a' EXIT; sleep 90", 89'000},
           {"lockctl acquire --while-pid $$ a; sleep 90", 89'000}}) {
    SCOPED_TRACE(line);
    const auto result = play_script(line);
    EXPECT_EQ(verdict_of(result), "pass");
    EXPECT_EQ(json(exits_of(result)), json::parse(R"({"0": 2})"));
    EXPECT_NEAR(static_cast<double>(result.figures.at("longest_wait")), wait, 1000);
    EXPECT_EQ(result.figures.at("leases_lost"), 0u);
  }
}

TEST(RenewedScripts, AreStoppedAtALossUnlessTheyOnlyWantAWarning) {
  for (const char* fault : {R"("do": "partition", "shape": "isolate")", R"("do": "pause")"}) {
    const bool is_paused = std::string_view(fault).ends_with(R"("pause")");
    for (const auto& [line, code, kills] : std::vector<std::tuple<std::string, std::string, std::uint64_t>>{
             {"lockctl acquire --while-pid $$ a; trap 'lockctl release a' EXIT; sleep 90", "143", 1},
             {"lockctl acquire --while-pid $$ a; lockctl run b -- true; sleep 90", "143", 1},
             {"lockctl acquire --while-pid $$ a; lockctl run -t 5m b -- sleep 90", "143", 2},
             {"lockctl acquire --while-pid $$ --on-lost warn a; sleep 90; lockctl release a", "1", 0}}) {
      SCOPED_TRACE(line + " " + fault);
      const auto result = play_script(
          line, R"({"at": "5s", "select": "holder:a", "for": "70s", )" + std::string(fault) + "}, ");
      EXPECT_EQ(result.violation ? result.violation->check : verdict_of(result),
                kills == 0 || is_paused ? "overlap" : "pass");
      EXPECT_EQ(json(exits_of(result)), json({{"0", 1}, {code, 1}}));
      EXPECT_EQ(result.figures.at("commands_killed"), kills);
    }
  }
}

TEST(PlainScripts, KeepTheirLockWhileTheyAreCutOff) {
  const auto result = play_script(
      "lockctl acquire a; sleep 90; lockctl release a",
      R"({"at": "5s", "select": "holder:a", "for": "70s", "do": "partition", "shape": "isolate"}, )");
  EXPECT_EQ(verdict_of(result), "pass");
  EXPECT_EQ(json(exits_of(result)), json::parse(R"({"0": 2})"));
  EXPECT_NEAR(static_cast<double>(result.figures.at("longest_wait")), 89'000, 1000);
}

TEST(RenewedScripts, AreRefusedInADeadlock) {
  const auto result = play(R"("workload": [
      {"command": "lockctl acquire a; trap 'lockctl release a' EXIT; sleep 1; lockctl run b -- true", "offset": "1s"},
      {"command": "lockctl acquire b; trap 'lockctl release b' EXIT; sleep 2; lockctl run a -- true", "offset": "1s"}],
      "timeline": [{"at": "7s", "do": "heal"}])");
  EXPECT_EQ(json(exits_of(result)), json::parse(R"({"0": 1, "121": 1})"));
}

TEST(CommandLines, MeetAFaultInEveryPhaseOfTheirLease) {
  std::set<std::uint64_t> kills;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    kills.insert(play(R"("workload": [{"command": "lockctl run a -- sleep 20"}], "timeline": [
        {"at": "10s", "do": "partition", "shape": "isolate", "select": "holder:a", "for": "7s"}, {"at": "18s", "do": "heal"}])",
                      seed)
                     .figures.at("commands_killed"));
  }
  EXPECT_THAT(kills, testing::ElementsAre(0, 1));
}

TEST(CommandLines, StartByCronWhileTheLastStartStillRuns) {
  const auto result =
      play(R"("workload": [{"command": "lockctl run -n a -- sleep 15", "cron": "10s", "offset": "0s"}],
      "timeline": [{"at": "35s", "do": "heal"}])");
  EXPECT_EQ(json(exits_of(result)), json::parse(R"({"0": 2, "124": 2})"));
  EXPECT_EQ(result.figures.at("jobs_missed"), 2u);
}

TEST(CommandLines, SayWhenTheirCrontabLineIsNeverDue) {
  const auto result = play(R"("workload": [{"command": "lockctl run a -- true", "cron": "0 3 * * *"}])");
  EXPECT_THAT(result.obstacles.at("workload[0] (command)"), HasSubstr("set clock.start"));
}

TEST(CommandLines, NameTheClientAndTheTimeOfAMissedLimitAndCanBeShrunk) {
  const std::string keys = R"("workload": [{"command": "lockctl run a -- true", "clients": 2},
      {"command": "lockctl run b -- false", "offset": "2s"}], "timeline": [{"at": "7s", "do": "heal"}], "expect": )";
  EXPECT_FALSE(
      play(keys + R"({"workload[0].exit_codes": [0], "exit_codes": {"0": 2, "1": {"max": 1}}})").violation);
  const auto limited = keys + R"({"exit_codes": [0]})";
  EXPECT_THAT(play(limited).violation.value().lines,
              testing::ElementsAre(HasSubstr("exited with 1 on client 3 at 2.0")));
  const auto shrunk = shrink(file_with(limited), 1, "small", {});
  ASSERT_TRUE(shrunk.ok()) << shrunk.error();
  EXPECT_EQ(run_seed(parse_scenario(shrunk->text, "small.json").value(), 1).violation.value().check,
            "expect");
}

TEST(CommandLines, TakeTheServersSettingsFromTheirFile) {
  const testing_isolation::TemporaryDirectory directory;
  const std::filesystem::path folder = directory.path();
  std::ofstream(folder / "lockd.toml")
      << "election-min = \"2s\"\nelection-max = \"4s\"\nhttp = \"0.0.0.0:80\"\n";
  const auto scenario =
      parse_scenario(file_with(R"("cluster": {"config": "lockd.toml", "tuning": {"election_max": "3s"}}, )" +
                               one_line("lockctl status a")),
                     folder / "s.json");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  EXPECT_EQ(scenario->tuning.election_min, std::chrono::seconds(2));
  EXPECT_EQ(scenario->tuning.election_max, std::chrono::seconds(3));
  EXPECT_THAT(scenario->warnings, testing::Contains("cluster.config: the simulator ignores http"));
}

std::string takeover_keys(const std::string& workload, const std::string& fault, const std::string& heal) {
  return R"("workload": [)" + workload + R"(], "timeline": [{"at": "6s", "do": ")" + fault +
         R"(", "select": "holder:a", "for": "14s"}, {"at": ")" + heal + R"(", "do": "heal"}],
      "expect": {"longest_takeover": {"max": "20s"}})";
}

// In each of these, the last renewal is at 5s, and the lease ends at 17s.
TEST(Takeovers, LastFromTheFaultUntilTheHoldersOwnSlotIsUsedAgain) {
  const auto time = [](const std::string& workload, const std::string& fault) {
    return static_cast<double>(play(takeover_keys(workload, fault, "21s")).figures.at("longest_takeover"));
  };
  EXPECT_NEAR(time(R"({"command": "lockctl elect -t 12s a -- sleep infinity", "clients": 2, "offset": "1s"})",
                   "suspend"),
              11'000, 200);
  EXPECT_NEAR(time(R"({"command": "lockctl run -t 12s -S 2 a -- sleep 60", "offset": "1s"},
      {"command": "lockctl run -S 2 a -- sleep 1", "offset": "2s", "repeat": "1ms", "clients": 2})",
                   "crash"),
              11'000, 200);
}

TEST(Takeovers, ByACallerThatPollsOutlastTheTimeline) {
  const auto result = play(takeover_keys(R"({"command": "lockctl run -t 12s a -- sleep 60", "offset": "1s"},
      {"command": "lockctl run -n a -- true", "offset": "2s", "repeat": "1s"})",
                                         "crash", "10s"));
  EXPECT_EQ(verdict_of(result), "pass");
  EXPECT_NEAR(static_cast<double>(result.figures.at("longest_takeover")), 11'500, 700);
}

TEST(CutOffFigures, IncludeATakeoverWhoseWaiterHasGivenUp) {
  const auto with = [](const std::string& wait) {
    return play(takeover_keys(R"({"command": "lockctl run -t 60s a -- sleep 60", "offset": "1s"},
        {"command": "lockctl run -w )" +
                                  wait + R"( a -- true", "offset": "2s"})",
                              "crash", "21s"));
  };
  EXPECT_EQ(verdict_of(with("30s")), "violation");
  EXPECT_THAT(with("10s").inconclusive.value(), HasSubstr("wait longer"));
}

TEST(CommandLines, MissThePeriodsInWhichNobodyCalls) {
  const auto result =
      play(R"("workload": [{"command": "lockctl once --every 10s a -- true", "repeat": "2s", "offset": "1s"}],
      "timeline": [{"at": "15s", "do": "crash", "select": "client:1", "for": "30s"}, {"at": "50s", "do": "heal"}])");
  EXPECT_EQ(result.figures.at("jobs_missed"), 2u);
}

TEST(CommandLines, OfferTheResultOfAScheduledJobUntilAnOutageEnds) {
  const auto result = play(
      R"("workload": [{"command": "lockctl once --every day a -- sleep 4", "clients": 2, "offset": "1s"}],
      "timeline": [{"at": "3s", "do": "crash", "select": "all", "for": "40s"}, {"at": "50s", "do": "heal"}])");
  EXPECT_EQ(verdict_of(result), "pass");
  EXPECT_THAT(exits_of(result), testing::ElementsAre(testing::Pair("0", 2)));
  EXPECT_EQ(result.figures.at("jobs_doubled"), 0u);
}

TEST(CommandLines, HaveNoEffectIfEveryCallIsRefused) {
  for (const char* line : {"lockctl run -t 48h a -- true; true", "lockctl acquire -t 48h a"})
    EXPECT_THAT(play(one_line(line)).obstacles.at("workload[0] (command)"), HasSubstr("was refused")) << line;
}

// A restore waits for the longest lease before it grants locks again.
TEST(CommandLines, DoNotCountTheirWorkAsALease) {
  const auto scenario =
      parse_scenario(file_with(one_line("lockctl elect -t 20s a -- sleep infinity")), "s.json");
  EXPECT_EQ(scenario.value().longest_lease(), std::chrono::seconds(20));
}

TEST(CommandLines, EndARunThatHasNoTimeline) {
  EXPECT_LT(play(R"("workload": [{"command": "lockctl run a -- sleep 1"}])").simulated,
            std::chrono::seconds(10));
}

TEST(CommandLines, CannotLimitOneOfTwoEqualLines) {
  EXPECT_THAT(scenario_error(
                  file_with(R"("workload": [{"command": "lockctl status a"}, {"command": "lockctl status a"}],
      "expect": {"workload[1].exit_codes": [1]})")),
              HasSubstr("another entry has the same line"));
}

TEST(Waits, AreMeasuredBeyondTheLimitOfTheRun) {
  for (const char* entry : {R"("command": "lockctl run a -- sleep 30")",
                            R"("program": "locks", "keys": 1, "hold": "30s", "mix": {"wait": 1})"}) {
    const auto queue = [&](const std::string& limit) {
      return play(R"("workload": [{"clients": 4, )" + std::string(entry) +
                  R"(}], "timeline": [{"at": "10s", "do": "heal"}],
          "limits": {"sim": "40s"}, "expect": {"longest_wait": {"max": ")" +
                  limit + "\"}}");
    };
    EXPECT_THAT(queue("20s").violation.value().what, HasSubstr("longest_wait: "));
    EXPECT_EQ(verdict_of(queue("100s")), "pass");
  }
}

TEST(Outages, AreMeasuredUntilTheirFaultEnds) {
  const auto outage = [](const std::string& end) {
    return play(R"("workload": [{"program": "locks"}], "limits": {"sim": "10s"},
      "timeline": [{"at": "5s", "do": "crash", "select": "all")" +
                end + R"(}], "expect": {"longest_unanswered": {"max": "1m"}})");
  };
  EXPECT_EQ(verdict_of(outage(R"(, "for": "50s")")), "pass");
  EXPECT_EQ(verdict_of(outage(R"(, "for": "70s")")), "violation");
  EXPECT_NE(verdict_of(outage("")), "pass");
}

TEST(Outages, ContinueAcrossCallsThatGiveUp) {
  const auto result =
      play(R"("workload": [{"command": "lockctl run a -- true", "repeat": "3s", "offset": "2s"}],
      "timeline": [{"at": "1s", "do": "crash", "select": "all", "for": "45s"}, {"at": "50s", "do": "heal"}])");
  EXPECT_GT(result.figures.at("longest_unanswered"), 40'000u);
}

TEST(Outages, DoNotIncludeTheStartOfTheCluster) {
  const auto result =
      play(R"("workload": [{"program": "locks", "keys": 100}], "timeline": [{"at": "3s", "do": "heal"}])");
  EXPECT_LT(result.figures.at("longest_unanswered"), 100u);
}

}  // namespace
}  // namespace sim::command_lines
