#include "sim/scenario/switches.hpp"

#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <set>

#include "sim/scenario/swarm.hpp"
#include "sim/shrink/scenario_edits.hpp"
#include "sim/world/world.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

std::string switchable(const std::string& more = "") {
  return R"({"raftsim": 1, "name": "x", "cluster": {"clients": 5},
    "workload": [{"program": "locks", "keys": {"uniform": [2, 4]}, "ttl": "1s", "hold": "20ms"},
                 {"clients": [4, 5], "program": "transactions", "ttl": "1s"}],
    "timeline": [{"at": "8s", "do": "heal"}],
    "checks": ["raft_invariants", {"linearizable": "*"}, {"converge_within": "5s"}])" +
         more + "}";
}

Scenario switchable_with(const Switches& with) {
  auto scenario = parse_scenario(switchable(), "x.json").value();
  scenario.with_option = with;
  return scenario;
}

// `chaos` replaces the timeline, and a swarm does not draw it.
Switches features() {
  auto names = switch_names();
  std::erase(names, "chaos");
  return names;
}

TEST(Switches, AllTakeEffectTogether) {
  Coverage seen;
  for (const std::uint64_t seed : {1, 2, 3, 4}) {
    const auto run = run_seed(switchable_with(features()), seed);
    ASSERT_FALSE(run.violation) << run.violation->what;
    for (const auto& [counter, times] : run.coverage) count(seen, counter, times);
  }
  for (const char* counter : {"with_sqlite", "programs_replaced", "names_moved", "members_removed", "backups",
                              "restores", "policy_changes", "rights_refused", "key_rights_refused"})
    EXPECT_GT(seen[counter], 0u) << counter;
  EXPECT_GT(seen["lock_granted"], 2 * seen["rights_refused"]);
}

TEST(Switches, YieldAValidScenarioOfTheSameLengthFromEveryStandingOne) {
  for (const auto& entry : std::filesystem::directory_iterator(LOCKD_SOURCE_DIR "/scenarios")) {
    if (entry.path().extension() != ".json") continue;
    auto scenario = standing(entry.path().stem());
    scenario.with_option = features();
    for (const std::uint64_t seed : {1, 2}) {
      const auto result = parse_scenario(switched_text(scenario, seed), scenario.file);
      ASSERT_TRUE(result.ok()) << result.error();
      EXPECT_EQ(result->timeline_ends(), scenario.timeline_ends()) << scenario.name;
    }
  }
}

TEST(Switches, AreWrittenOutForShrinking) {
  auto scenario = switchable_with({"groups", "accounts"});
  for (const bool swarm : {false, true}) {
    scenario.swarm = swarm;
    const auto story = story_of(switchable(), 3, swarm, scenario.with_option);
    EXPECT_EQ(run_seed(scenario_of(story).value(), 0).digest, run_seed(scenario, 3).digest);
  }
}

TEST(Switches, AreDrawnByASwarmUnlessTheOptionListsThem) {
  auto scenario = parse_scenario(switchable(R"(, "with": "sqlite")"), "x.json").value();
  EXPECT_THAT(switches_of(scenario, 1), ElementsAre("sqlite"));
  scenario.swarm = true;
  std::set<std::string> drawn;
  std::set<Switches> combinations;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const auto switches = swarmed(scenario, seed).switched_on;
    EXPECT_THAT(switches, Contains("sqlite"));
    drawn.insert(switches.begin(), switches.end());
    combinations.insert(switches);
  }
  EXPECT_THAT(drawn, testing::UnorderedElementsAreArray(features()));
  EXPECT_GT(combinations.size(), 10u);
  scenario.with_option = {"none"};
  EXPECT_TRUE(switches_of(scenario, 1).empty());
}

TEST(SwarmMode, StaysWithinTheDocumentedLimits) {
  const auto drawn = [](Scenario scenario, std::uint64_t seed) {
    scenario.swarm = true;
    scenario.with_option = {"none"};
    return swarmed(std::move(scenario), seed);
  };
  const auto clocks = standing("wrong-clocks"), slow = standing("slow-disks"),
             lossy = standing("hurried-operator");
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    EXPECT_EQ(drawn(clocks, seed).timeline.front().path, "timeline[0]");
    EXPECT_EQ(drawn(slow, seed).tuning.write_max, slow.tuning.write_max);
    const auto one = drawn(lossy, seed);
    EXPECT_TRUE(one.tuning.inflight_pieces_max > 1 ||
                one.node_tuning.tick_interval == lossy.node_tuning.tick_interval);
  }
}

TEST(Switches, ThatCannotApplyAreReported) {
  auto scenario = standing("permanent-partition");
  scenario.with_option = {"members", "sqlite"};
  EXPECT_THAT(switches_of(scenario, 1), ElementsAre("sqlite"));
  EXPECT_THAT(switches_not_applied(scenario), ElementsAre("members: the scenario has a permanent fault"));
  EXPECT_THAT(
      scenario_error(scenario_with(R"(, "cluster": {"program": 6, "old_log": true}, "with": ["groups"])")),
      HasSubstr("the switch 'groups' cannot apply: the scenario starts at feature level 1"));
  EXPECT_THAT(scenario_error(scenario_with(R"(, "schedule": {"seed": 1}, "with": "swarm")")),
              HasSubstr("cannot be combined with 'schedule'"));
}

TEST(Switches, MustBeKnown) {
  EXPECT_THAT(parse_switches("groups,swarm").value(), ElementsAre("groups", "swarm"));
  EXPECT_THAT(parse_switches("group").error(), HasSubstr("did you mean 'groups'"));
  for (const char* wrong : {"", "groups,", ","}) EXPECT_FALSE(parse_switches(wrong).ok()) << wrong;
  EXPECT_THAT(scenario_error(switchable(R"(, "with": ["acounts"])")), HasSubstr("did you mean 'accounts'"));
}

std::string with_intruder(const std::string& tenants) {
  return R"({"raftsim": 1, "name": "x", "cluster": {"servers": 1, "clients": 4},
    "timeline": [{"at": "10s", "do": "heal"}], "checks": [{"linearizable": "tenant/*"}],
    "workload": [{"clients": [1], "program": "administrator", "account": "root"},
                 {"clients": [4], "program": "intruder", "account": "eve"},
                 {"clients": [2, 3], "program": "tenant")" +
         tenants + "}]}";
}

TEST(Intruder, LeavesTheCheckedNamesAlone) {
  const auto scenario = parse_scenario(with_intruder(R"(, "account": "ci")"), "x.json").value();
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    const auto run = run_seed(scenario, seed);
    EXPECT_FALSE(run.violation) << run.violation->what;
  }
  EXPECT_THAT(scenario_error(with_intruder("")), HasSubstr("an account that differs from the intruder's"));
}

TEST(Steps, ThatReferToAnUnusedNameAreNamedEvenIfASwarmLeavesThemOut) {
  const auto pausing = [](const std::string& name) {
    return parse_scenario(R"({"raftsim": 1, "name": "x", "checks": ["raft_invariants"],
      "workload": [{"program": "locks", "keys": 1}],
      "timeline": [{"every": "1s", "do": "pause", "for": "1ms", "select": "holder:)" +
                              name + R"("}, {"at": "2s", "do": "heal"}]})",
                          "x.json")
        .value();
  };
  EXPECT_TRUE(run_seed(pausing("lock/0"), 1).unjudged.empty());
  auto mistyped = pausing("lock0");
  mistyped.with_option = {"none"};
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    mistyped.swarm = seed > 1;
    EXPECT_THAT(run_seed(mistyped, seed).unjudged,
                ElementsAre("timeline[0] (pause) refers to \"lock0\", which no client acquired or wrote"));
  }
}

}  // namespace
}  // namespace sim
