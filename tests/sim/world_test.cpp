#include "sim/world/world.hpp"

#include <gtest/gtest.h>

#include "sim/campaign/rerun.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim {
namespace {

TEST(World, RunsTheSameSeedTheSameWay) {
  const auto scenario = standing("leader-crash");
  for (const std::uint64_t seed : {1u, 2u, 3u})
    EXPECT_EQ(rerun(scenario, seed, run_seed(scenario, seed).digest), std::nullopt);
}

TEST(World, TellsThatASeedCameToAnotherDigestBefore) {
  const auto scenario = standing("leader-crash");
  EXPECT_NE(rerun(scenario, 1, run_seed(scenario, 2).digest), std::nullopt);
}

TEST(World, TellsTheFirstEventThatTwoRunsDoNotShare) {
  const auto scenario = standing("leader-crash");
  std::vector<SeenEvent> one;
  RunOptions options;
  options.events = &one;
  options.until = std::chrono::seconds(1);
  (void)run_seed(scenario, 1, options);
  ASSERT_GT(one.size(), 10u);
  EXPECT_EQ(difference(scenario, one, one), std::nullopt);
  auto other = one;
  other[3].kind = EventKind::disk_done;
  other[3].actor = 4;
  const auto told = difference(scenario, one, other).value_or("");
  EXPECT_EQ(told.rfind("the runs diverge at event 4: first at ", 0), 0u) << told;
  EXPECT_NE(told.find("disk_done of server 5"), std::string::npos) << told;
  other = one;
  other.resize(4);
  EXPECT_NE(difference(scenario, one, other).value_or("").find("then the end of the run"), std::string::npos);
}

TEST(World, RunsAnotherSeedAnotherWay) {
  const auto scenario = standing("leader-crash");
  EXPECT_NE(run_seed(scenario, 1).digest, run_seed(scenario, 2).digest);
}

TEST(World, TellsTheFoundingStory) {
  const auto outcome = run_seed(standing("upload-coordination"), 1);
  EXPECT_FALSE(outcome.violation) << outcome.violation->check << ": " << outcome.violation->what;
  EXPECT_GE(outcome.coverage.at("uploads_accepted"), 20u);
}

TEST(World, FindsThatClocksBeyondTheirBoundBreakMutualExclusion) {
  const auto scenario = standing("clocks-out-of-bounds");
  int found = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const auto outcome = run_seed(scenario, seed);
    if (!outcome.violation) continue;
    EXPECT_EQ(outcome.violation->check, "linearizable") << outcome.violation->what;
    ++found;
  }
  EXPECT_GT(found, 0);
}

TEST(World, FindsNothingInTheOtherStandingStories) {
  for (const auto* name : {"leader-crash", "split", "isolated-leader", "clock-jump"}) {
    const auto scenario = standing(name);
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      const auto outcome = run_seed(scenario, seed);
      EXPECT_FALSE(outcome.violation)
          << name << " seed " << seed << ": " << outcome.violation->check << ": " << outcome.violation->what;
    }
  }
}

RunResult run_text(const std::string& more, std::uint64_t seed = 1, RunOptions options = {}) {
  const auto scenario = parse_scenario(
      R"({"raftsim": 1, "name": "x", "cluster": {"servers": 3, "clients": 3}, )" + more + "}", "x");
  EXPECT_TRUE(scenario.ok()) << scenario.error();
  return run_seed(scenario.value(), seed, options);
}

TEST(World, AClientThatIsStoppedForEverLosesItsLockInTime) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const auto outcome = run_text(
        R"("workload": [{"program": "locks", "keys": 1, "ttl": "2s"}], "checks": [{"linearizable": "*"}],
           "timeline": [{"at": "2s", "do": "pause", "select": "client:1", "heal": "never"},
                        {"at": "10s", "do": "heal"}], "limits": {"sim": "30s"})",
        seed);
    EXPECT_FALSE(outcome.violation) << seed << ": " << outcome.violation->what;
  }
}

TEST(World, TellsWhichChecksHadNothingToJudge) {
  const auto judged = [](const std::string& checks) {
    return run_text(
               R"("workload": [{"program": "locks"}], "timeline": [{"at": "2s", "do": "heal"}], "checks": )" +
               checks)
        .unjudged;
  };
  using Checks = std::vector<std::string>;
  EXPECT_EQ(judged(R"(["raft_invariants", {"linearizable": "lock/*"}])"), Checks{});
  EXPECT_EQ(judged("[]"), Checks{});
  EXPECT_EQ(judged("[{}]"), Checks{});
  EXPECT_EQ(judged(R"([{"linearizable": "lock/*"}, {"linearizable": "nightly*"}])"),
            Checks{"linearizable: no client acquired or wrote a name that matches \"nightly*\""});
  EXPECT_EQ(judged(R"(["each_once", "fence_monotonic_at_store"])").size(), 2u);
}

TEST(World, ARunThatIsStoppedBeforeItsEndIsNoPassAndOneThatEndedBeforeIsJudgedWhole) {
  const auto run = [](Time until) {
    RunOptions options;
    options.until = until;
    return run_text(
        R"("workload": [{"program": "once", "ttl": "1s", "keys": 2, "hold": "1500ms"}],
           "clock": {"client_drift_ppm": -900000}, "checks": [{"linearizable": "*"}],
           "timeline": [{"random": {"rate": "40/m"}, "do": "pause", "select": "client:any", "for": "3s"},
                        {"at": "14s", "do": "heal"}])",
        1, options);
  };
  EXPECT_TRUE(run(std::chrono::milliseconds(500)).inconclusive.has_value());
  const auto whole = run(std::chrono::hours(1));
  EXPECT_TRUE(whole.violation.has_value());
  EXPECT_FALSE(whole.inconclusive.has_value());
}

}  // namespace
}  // namespace sim
