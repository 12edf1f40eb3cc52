#include "sim/scenario/tuning_fields.hpp"

#include <gmock/gmock.h>
#include <set>

#include "sim/client/limit_changes.hpp"
#include "sim/scenario/swarm.hpp"
#include "sim/shrink/scenario_edits.hpp"
#include "sim/world/world.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim::tunings {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

const std::string kSwarm = scenario_with(R"(, "cluster": {"tuning": "swarm"})");

std::string listed(const Scenario& scenario) {
  auto text = std::to_string(scenario.idle.count());
  for (const auto& changed : changed_tunings(scenario))
    text += " " + changed.section + "." + changed.key + "=" + std::to_string(changed.value);
  return text;
}

// `more` has the keys of a scenario other than its name and checks.
RunResult run_checked(const std::string& more) {
  const auto scenario = parse_scenario(R"({"raftsim": 1, "name": "x", "limits": {"sim": "30s"},
      "checks": ["raft_invariants", {"linearizable": "*"}, {"converge_within": "15s"}], )" +
                                           more + "}",
                                       "x.json");
  EXPECT_TRUE(scenario.ok()) << scenario.error();
  auto run = run_seed(scenario.value(), 1);
  EXPECT_FALSE(run.violation) << run.violation->what;
  return run;
}

TEST(Tunings, OutOfRangeAreRefused) {
  const auto error = [](const std::string& keys) { return scenario_error(scenario_with(", " + keys)); };
  EXPECT_THAT(error(R"("cluster": {"tuning": {"move_names": 0}})"), HasSubstr("cluster.tuning.move_names"));
  EXPECT_THAT(error(R"("cluster": {"limits": {"ttl_max": "1s"}})"), HasSubstr("between 1m and 30d"));
  EXPECT_THAT(error(R"("cluster": {"start": {"index": 4398046511104}})"), HasSubstr("cluster.start.index"));
  EXPECT_THAT(error(R"("idle": "400d")"), HasSubstr("at most one year"));
}

TEST(Tunings, IncludeEverySettingOfTheCluster) {
  for (const auto& setting : lock::settings_of({})) {
    const auto error =
        scenario_error(scenario_with(R"(, "cluster": {"limits": {")" + setting.name + R"(": []}})"));
    EXPECT_THAT(error, testing::Not(HasSubstr("unknown key")));
  }
}

TEST(Tunings, OfASwarmAreFewPerSeedAndValidSettings) {
  const auto scenario = parse_scenario(kSwarm, "x.json").value();
  std::set<std::string> drawn;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const auto variant = swarmed(scenario, seed);
    const auto changed = changed_tunings(variant);
    EXPECT_LT(changed.size(), 40u);
    for (const auto& one : changed) drawn.insert(one.key);
    if (variant.idle > 0s) drawn.insert("idle");
    lock::Limits limits;
    for (const auto& setting : lock::settings_of(variant.cluster_limits))
      EXPECT_TRUE(lock::apply_setting(limits, setting).ok()) << setting.name;
  }
  EXPECT_THAT(drawn, testing::IsSupersetOf({"fragment_bytes", "move_names", "locks", "index", "idle"}));
}

TEST(Tunings, OfASwarmAreWrittenOutForShrinking) {
  const auto scenario = parse_scenario(kSwarm, "x.json").value();
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    const auto written = parse_scenario(text_of(story_of(kSwarm, seed, false)), "x.json");
    ASSERT_TRUE(written.ok()) << written.error();
    EXPECT_EQ(listed(swarmed(written.value(), seed)), listed(swarmed(scenario, seed)));
  }
}

TEST(Tunings, SurviveRestoreAndRestart) {
  const auto run = run_checked(
      R"("cluster": {"store": "sqlite", "limits": {"names_per_pool": 1}, "start": {"index": 4294967290}},
      "workload": [{"program": "pools", "keys": 4, "ttl": "1s", "pause": "200ms"}],
      "timeline": [{"at": "1s", "do": "backup"}, {"at": "2s", "do": "restore"}, {"at": "5s", "do": "heal"}])");
  EXPECT_TRUE(run.coverage.contains("restores"));
  EXPECT_FALSE(run.coverage.contains("pool_grants"));
}

TEST(Tunings, StartTheCountersWhereTheScenarioSays) {
  const auto run = run_checked(R"("cluster": {"start": {"token": 4294967294}},
      "workload": [{"program": "locks"}], "timeline": [{"at": "2s", "do": "heal"}])");
  EXPECT_THAT(run.history, HasSubstr("4294967296"));
}

TEST(Tunings, LetUploadsEndWhenALimitRefusesThem) {
  const auto run = run_checked(R"("cluster": {"limits": {"records": 1}},
      "workload": [{"program": "upload_once", "objects": 3, "pause": "200ms"}], "timeline": [{"at": "2s", "do": "heal"}])");
  EXPECT_TRUE(run.coverage.contains("limit_refusals"));
}

TEST(IdlePeriod, CostsFewEventsAndEndsTheSessions) {
  const auto run = run_checked(R"("cluster": {"servers": 1}, "idle": "3d",
      "workload": [{"program": "locks", "keys": 1, "hold": "1s"}], "timeline": [{"at": "2s", "do": "heal"}])");
  EXPECT_GT(run.simulated, 72h);
  EXPECT_LT(run.events, 10'000u);
  EXPECT_TRUE(run.coverage.contains("lease_ended_while_held"));
}

TEST(LimitRefusal, IsJustifiedOnlyByALoweredLimit) {
  EXPECT_TRUE(names_lowered_limit(refusal(lock::Code::too_many_locks, 3)));
  EXPECT_FALSE(names_lowered_limit(refusal(lock::Code::too_many_locks, lock::Limits{}.locks)));
  EXPECT_FALSE(is_at_limit(refusal(lock::Code::bad_attempts, 3)));
}

}  // namespace
}  // namespace sim::tunings
