// Invented faults, and the causes of harm.
#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <set>
#include <sstream>
#include <tuple>

#include "sim/scenario/switches.hpp"
#include "sim/shrink/scenario_edits.hpp"
#include "sim/world/world.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim {
namespace {

std::string one_command(const std::string& fault, const std::string& more = "") {
  return R"({"raftsim": 1, "name": "x", "cluster": {"servers": 3, "clients": 1},
    "workload": [{"command": "lockctl run -t 3s deploy -- sleep 15"}],
    "checks": ["harm_explained"], "timeline": [)" +
         fault + R"(, {"at": "12s", "do": "heal"}])" + more + "}";
}

constexpr const char* kCutOffClient =
    R"({"at": "2s", "do": "partition", "shape": "isolate", "select": "client:1", "for": "8s"})";

TEST(Chaos, YieldsAValidScenarioFromEveryStandingOne) {
  for (const auto& entry : std::filesystem::directory_iterator(LOCKD_SOURCE_DIR "/scenarios")) {
    if (entry.path().extension() != ".json") continue;
    auto scenario = standing(entry.path().stem());
    scenario.with_option = {"chaos", "swarm"};
    for (const std::uint64_t seed : {1, 2, 3}) {
      const auto result = parse_scenario(switched_text(scenario, seed), scenario.file);
      ASSERT_TRUE(result.ok()) << result.error();
    }
  }
}

TEST(Chaos, InventsShortLongPermanentAndAimedFaults) {
  const auto scenario = standing("invented-faults");
  std::string all;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) all += switched_text(scenario, seed);
  for (const char* pattern :
       {R"("for": "[0-9]ms")", R"("for": "[0-9]{5}ms")", R"("heal": "never")", "heir_called", "member_added",
        "piece_sent", "reorder", "transfer_started", "join_started", R"("how": "full")", "lockctl run",
        "lockctl flock", "lockctl once", "lockctl acquire", "--while-pid", "trap 'lockctl release"})
    EXPECT_TRUE(testing::Value(all, testing::ContainsRegex(pattern))) << pattern;
}

TEST(Chaos, GivesEachScenarioOtherFaultsForOneSeed) {
  auto scenario = parse_scenario(one_command(kCutOffClient), "x.json").value();
  scenario.with_option = {"chaos"};
  const auto text = switched_text(scenario, 1);
  // The text keeps the old name, so only what is invented can differ.
  scenario.name = "y";
  EXPECT_NE(switched_text(scenario, 1), text);
}

TEST(Chaos, InventsNoCommandLinesThatCouldFailACorrectScenario) {
  for (const std::string part : {R"("workload": [{"command": "lockctl run x -- true"}])",
                                 R"("workload": [{"program": "run"}], "expect": {"commands_killed": 0})",
                                 R"("workload": [{"program": "run"}], "network": {"latency": "150ms"})"}) {
    const auto scenario =
        parse_scenario(R"({"raftsim": 1, "name": "x", "with": "chaos", "checks": ["harm_explained"],
        "timeline": [{"at": "5s", "do": "heal"}], )" +
                           part + "}",
                       "x.json")
            .value();
    for (std::uint64_t seed = 1; seed <= 20; ++seed)
      EXPECT_EQ(parse_scenario(switched_text(scenario, seed), "x.json").value().clients, scenario.clients)
          << part;
  }
}

TEST(HarmExplained, AcceptsTheRefusalOfAnInvalidCommandLine) {
  const auto scenario = parse_scenario(R"({"raftsim": 1, "name": "x", "checks": ["harm_explained"],
      "workload": [{"command": "lockctl run -t 48h deploy -- true"}],
      "timeline": [{"at": "5s", "do": "heal"}], "expect": {"exit_codes": [125]}})",
                                       "x.json");
  const auto run = run_seed(scenario.value(), 1);
  EXPECT_FALSE(run.violation) << run.violation->what;
}

std::string trace_of(const std::string& text) {
  std::ostringstream trace;
  RunOptions options;
  options.trace = &trace;
  const auto run = run_seed(parse_scenario(text, "x.json").value(), 1, options);
  EXPECT_FALSE(run.violation) << run.violation->what;
  return trace.str();
}

TEST(Chaos, CanAimAtTheStartOfATransferOrAJoin) {
  const auto trace = trace_of(R"({"raftsim": 1, "name": "x", "cluster": {"servers": 3, "joiners": 1},
    "workload": [{"program": "locks"}], "checks": ["raft_invariants"],
    "timeline": [{"at": "1s", "do": "transfer"}, {"at": "4s", "do": "reconfigure", "change": "add"},
      {"when": {"event": "transfer_started"}, "do": "crash", "select": "event.peer", "for": "1s"},
      {"at": "8s", "do": "heal"}]})");
  EXPECT_THAT(trace, testing::ContainsRegex("transfer_started.*crash.*join_started.*member_added"));
}

TEST(RemovedServer, ExitsByItself) {
  EXPECT_THAT(trace_of(R"({"raftsim": 1, "name": "x", "cluster": {"servers": 5},
    "workload": [{"program": "locks"}], "checks": ["raft_invariants"],
    "timeline": [{"every": "1s", "do": "reconfigure", "change": "remove", "least": 2},
      {"at": "8s", "do": "heal"}]})"),
              testing::HasSubstr("has learned of its removal and exits"));
}

TEST(Chaos, LeavesTimeForASnapshotOnASlowLink) {
  auto scenario = standing("snapshots-of-locks");
  scenario.with_option = {"chaos"};
  int slow = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    if (switched_text(scenario, seed).find("links") == std::string::npos) continue;
    ++slow;
    EXPECT_GE(switched(scenario, seed).checks.converge_within, std::chrono::minutes(2));
  }
  EXPECT_GT(slow, 0);
}

TEST(Chaos, DoesNotApplyToNarrowLinks) {
  auto scenario = standing("slow-links");
  const auto plain = switched(scenario, 1).timeline_ends();
  scenario.with_option = {"chaos"};
  EXPECT_EQ(switched(scenario, 1).timeline_ends(), plain);
}

TEST(Chaos, IsWrittenOutForShrinking) {
  const auto text = one_command(kCutOffClient);
  auto scenario = parse_scenario(text, "x.json").value();
  scenario.with_option = {"chaos"};
  std::set<std::string> texts;
  for (const std::uint64_t seed : {1, 2, 3}) {
    const auto story = story_of(text, seed, false, scenario.with_option);
    EXPECT_EQ(run_seed(scenario_of(story).value(), 0).digest, run_seed(scenario, seed).digest);
    texts.insert(switched_text(scenario, seed));
  }
  EXPECT_EQ(texts.size(), 3U);
}

TEST(HarmExplained, AcceptsAKilledCommandWithACauseAndNamesIt) {
  std::ostringstream trace;
  RunOptions options;
  options.trace = &trace;
  const auto run = run_seed(parse_scenario(one_command(kCutOffClient), "x.json").value(), 1, options);
  EXPECT_FALSE(run.violation) << run.violation->what;
  EXPECT_THAT(trace.str(),
              testing::ContainsRegex("client 1's command was killed: it was cut off from the leader"));
}

TEST(HarmExplained, NamesTheCauseOfAMissedLimit) {
  const std::string harmless = R"({"at": "1900ms", "do": "pause", "select": "client:1", "for": "10ms"}, )";
  const auto text = one_command(harmless + kCutOffClient, R"(, "expect": {"commands_killed": {"max": 0}})");
  const auto run = run_seed(parse_scenario(text, "x.json").value(), 1);
  ASSERT_TRUE(run.violation);
  EXPECT_THAT(run.violation->lines, testing::Contains(testing::HasSubstr("its cause: it was cut off")));
}

TEST(HarmExplained, NamesTheCauseOfAKillDuringAPauseAndOfALeaseThatACrashHasEnded) {
  for (const auto& [action, limit, cause] :
       {std::tuple("pause", "commands_killed", "its cause: it was paused"),
        std::tuple("crash", "leases_lost", "its cause: it was down")}) {
    const auto text = one_command(
        R"({"at": "2s", "select": "client:1", "for": "8s", "do": ")" + std::string(action) + R"("})",
        R"(, "expect": {")" + std::string(limit) + R"(": {"max": 0}})");
    const auto run = run_seed(parse_scenario(text, "x.json").value(), 1);
    ASSERT_TRUE(run.violation) << action;
    EXPECT_THAT(run.violation->lines, testing::Contains(testing::HasSubstr(cause)));
  }
}

}  // namespace
}  // namespace sim
