// Tests what a run says about its clients, and the settings with which a scenario asks for that.
#include <gmock/gmock.h>

#include "sim/campaign/figure_totals.hpp"
#include "sim/client/experience.hpp"
#include "sim/scenario/settings.hpp"
#include "sim/shrink/shrink.hpp"
#include "sim/world/world.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim {
namespace {

std::string cut_off_holder(const std::string& ttl, const std::string& more) {
  return R"({"raftsim": 1, "name": "x", "cluster": {"clients": 2},
   "timeline": [{"at": "3s", "do": "partition", "shape": "isolate", "select": "holder:run/0", "for": "5s"},
                {"at": "12s", "do": "heal"}],
   "workload": [{"program": "run", "keys": 1, "hold": "10s", "mix": {"lock": 1}, "ttl": ")" +
         ttl + "\"}]" + more + "}";
}

RunResult first_seed_of(const std::string& text) {
  return run_seed(parse_scenario(text, "s.json").value(), 1);
}

TEST(Expectations, AreViolatedByALostLeaseAndStayInTheShrunkScenario) {
  const std::string expect = R"(, "expect": {"leases_lost": 0})";
  EXPECT_FALSE(first_seed_of(cut_off_holder("20s", expect)).violation);
  const auto lost = first_seed_of(cut_off_holder("2s", expect));
  ASSERT_TRUE(lost.violation);
  EXPECT_EQ(lost.violation->what, "leases_lost: 1, but the scenario expects at most 0");
  EXPECT_EQ(lost.figures.at("commands_killed"), 1u);
  const auto shrunk = shrink(cut_off_holder("2s", expect), 1, "small", {});
  ASSERT_TRUE(shrunk.ok()) << shrunk.error();
  EXPECT_EQ(first_seed_of(shrunk->text).violation.value().check, "expect");
}

TEST(Expectations, LimitTimesAndCountersInBothDirections) {
  const auto missed = [](const std::string& bound) {
    const auto result = first_seed_of(cut_off_holder("20s", R"(, "expect": )" + bound));
    return result.violation ? result.violation->what : "";
  };
  EXPECT_THAT(missed(R"({"longest_wait": {"max": "9s"}})"), testing::EndsWith("expects at most 9s"));
  EXPECT_EQ(missed(R"({"longest_wait": {"min": "9s", "max": "20s"}})"), "");
  EXPECT_THAT(missed(R"({"server_crashes": {"min": 1}})"), testing::EndsWith("expects at least 1"));
  EXPECT_THAT(scenario_error(scenario_with(R"(, "expect": {"lease_lost": 0})")),
              testing::HasSubstr("leases_lost"));
  EXPECT_THAT(scenario_error(scenario_with(R"(, "expect": {"longest_wait": 5})")), testing::HasSubstr("max"));
}

TEST(Expectations, AreSuggestedForARequirementOfZero) {
  const auto warnings_of = [](const std::string& more) {
    return parse_scenario(scenario_with(more), "s.json")->warnings;
  };
  EXPECT_THAT(warnings_of(R"(, "require": {"breaks": 0})"),
              testing::ElementsAre(testing::HasSubstr("expect")));
  EXPECT_THAT(
      warnings_of(
          R"(, "timeline": [{"at": "1s", "do": "crash", "select": "leader", "for": "9s"}, {"at": "3s", "do": "heal"}])"),
      testing::ElementsAre(testing::HasSubstr("timeline[0] lasts at most 2s")));
  EXPECT_THAT(warnings_of(R"(, "require": {"breaks": 1})"), testing::IsEmpty());
}

TEST(Scenarios, WarnOfSettingsWithoutAnEffect) {
  const std::pair<std::string, std::string> kSettingsAndWarnings[] = {
      {R"("workload": [{"program": "run"}, {"program": "locks"}])", "workload[0] has no effect"},
      {R"("workload": [{"program": "run", "lease": "15s", "mix": {"lock": 1}}])", "'ttl'"},
      {R"("workload": [{"program": "run", "begin": "9s"}], "timeline": [{"at": "5s", "do": "heal"}])",
       "begins after"},
      {R"("workload": [{"program": "locks"}], "expect": {"jobs_missed": 0})", "'scheduled'"},
      {R"("workload": [{"program": "locks"}], "cluster": {"zones": {"a": [1], "b": [2]}})", "in none (3)"}};
  for (const auto& [settings, warning] : kSettingsAndWarnings) {
    const auto scenario = parse_scenario(R"({"raftsim": 1, "name": "x", )" + settings + "}", "s.json");
    ASSERT_TRUE(scenario.ok()) << scenario.error();
    EXPECT_THAT(scenario->warnings, testing::ElementsAre(testing::HasSubstr(warning)));
  }
}

TEST(Figures, ShowAnOutageButNotTheTimeInWhichNoClientAsks) {
  const auto with = [](const std::string& step) {
    return first_seed_of(R"({"raftsim": 1, "name": "x", "workload": [{"program": "locks", "hold": "2s"}],
      "checks": [{"availability_min": 0.9}], "timeline": [)" +
                         step + R"({"at": "15s", "do": "heal"}]})");
  };
  EXPECT_FALSE(with("").violation);
  const auto outage = with(R"({"at": "3s", "do": "crash", "select": "all", "for": "8s"},)");
  EXPECT_EQ(outage.violation.value().check, "availability_min");
  EXPECT_GT(outage.figures.at("longest_unanswered"), 1'000u);
}

TEST(Figures, CountTheMissedPeriodsAndTheDoubledRunsOfAJob) {
  Experience experience;
  experience.expect_periods([](Time) { return std::vector<std::int64_t>{1, 2, 3}; });
  experience.on_job_done("a", 1, false);
  experience.on_job_done("a", 1, true);
  experience.on_job_done("a", 3, false);
  experience.on_job_stored("a", 3);
  experience.on_job_done("a", 3, true);
  const auto figures = experience.figures({}, Time(0), Time(0)).values;
  EXPECT_EQ(figures.at("jobs_doubled"), 1u);
  EXPECT_EQ(figures.at("jobs_missed"), 1u);
}

TEST(Figures, IncludeAWaitThatNeverEnds) {
  const auto result = first_seed_of(R"({"raftsim": 1, "name": "x",
    "workload": [{"program": "run", "keys": 1, "ttl": "5m", "hold": "1s", "mix": {"lock": 1}}],
    "timeline": [{"at": "3s", "do": "crash", "select": "holder:run/0"}, {"at": "30s", "do": "heal"}]})");
  EXPECT_GT(result.figures.at("longest_wait"), 20'000u);
}

TEST(Figures, AddUpTheAttemptsOfAClientThatGetsNoReply) {
  const auto result =
      first_seed_of(R"({"raftsim": 1, "name": "x", "workload": [{"program": "run", "mix": {"lock": 1}}],
    "timeline": [{"at": "3s", "do": "crash", "select": "all", "for": "60s"}, {"at": "70s", "do": "heal"}]})");
  EXPECT_GT(result.figures.at("longest_unanswered"), 40'000u);
}

// The workload has faults of its own. In this seed, the first upload succeeds before the crash.
TEST(Figures, CountAJobWhoseClientCrashesAfterItsCommand) {
  const std::string text = R"({"raftsim": 1, "name": "x",
    "workload": [{"program": "upload_once", "objects": 1, "ttl": "15s", "hold": "5s"}],
    "timeline": [{"at": "3s", "do": "partition", "shape": "isolate", "select": "holder:object/0", "for": "30s"},
      {"at": "9s", "do": "crash", "select": "holder:object/0", "for": "10s"}, {"at": "60s", "do": "heal"}]})";
  EXPECT_EQ(run_seed(parse_scenario(text, "s.json").value(), 2).figures.at("jobs_doubled"), 1u);
}

TEST(Expectations, OnMissedJobsNeedAWholePeriod) {
  const auto result = first_seed_of(R"({"raftsim": 1, "name": "x", "expect": {"jobs_missed": 0},
    "workload": [{"program": "scheduled", "schedule": "1h"}], "timeline": [{"at": "9s", "do": "heal"}]})");
  EXPECT_THAT(result.unjudged, testing::Contains(testing::HasSubstr("expect.jobs_missed")));
}

TEST(Figures, OfSeveralSeedsNameTheWorst) {
  FigureTotals totals;
  for (const std::uint64_t seed : {3u, 9u, 1u})
    totals.add(seed, {{"leases_lost", seed}, {"median_wait", seed}});
  EXPECT_EQ(totals.total_of(*find_figure("leases_lost"))->value, 13u);
  EXPECT_EQ(totals.total_of(*find_figure("median_wait"))->value, 3u);
  EXPECT_EQ(totals.total_of(*find_figure("median_wait"))->worst_seed, 9u);
  EXPECT_FALSE(totals.total_of(*find_figure("longest_wait")));
}

TEST(ZoneSplit, LeavesTheClientsOfOtherZonesWhereTheyAre) {
  const auto scenario = parse_scenario(
      R"({"raftsim": 1, "name": "x", "workload": [{"program": "locks", "ttl": "2s", "hold": "9s"}],
    "cluster": {"clients": 2, "zones": {"east": [1, 2, "client:1", "client:2"], "west": [3]}},
    "timeline": [{"at": "2s", "do": "partition", "shape": "split", "select": "zone:west", "for": "5s"}, {"at": "8s", "do": "heal"}]})",
      "s.json");
  for (std::uint64_t seed = 1; seed <= 6; ++seed)
    EXPECT_EQ(run_seed(scenario.value(), seed).figures.at("leases_lost"), 0u) << seed;
}

TEST(EventClient, IsKnownForTheFirstGrantOfASession) {
  const auto result =
      first_seed_of(R"({"raftsim": 1, "name": "x", "workload": [{"program": "upload", "objects": 1}],
    "timeline": [{"when": {"event": "lock_granted"}, "do": "crash", "select": "event.client", "for": "1s"}, {"at": "4s", "do": "heal"}]})");
  EXPECT_EQ(result.coverage.count("client_crashes"), 1u);
}

TEST(ScenarioNumbers, MayHaveExponents) {
  const auto scenario = parse_scenario(R"({"raftsim": 1e0, "name": "x", "workload": [{"program": "locks"}],
    "checks": [{"availability_min": 2.5e-05}], "limits": {"events": 1.5E+6}})",
                                       "s.json");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  EXPECT_EQ(scenario->checks.availability_min_ppm, 25u);
  EXPECT_EQ(scenario->events_limit, 1'500'000u);
  for (const std::string wrong : {"1e-1", "1e30", "1e99", "-1e1"})
    EXPECT_NE(scenario_error(scenario_with(R"(, "limits": {"events": )" + wrong + "}")), "none");
}

TEST(ScenarioSettings, AreChangedByTheirPath) {
  const auto text = scenario_with("");
  EXPECT_EQ(parse_scenario(with_setting(text, "cluster.servers=5").value(), "s")->servers, 5u);
  EXPECT_EQ(
      parse_scenario(with_setting(text, "workload[0].ttl=7s").value(), "s")->workload.at(0).ttl_ns.least(),
      7'000'000'000);
  for (const char* wrong : {"workload[1].ttl=1s", "workload.ttl=1s", "name.x=1", "name", "name=\""})
    EXPECT_FALSE(with_setting(text, wrong).ok()) << wrong;
}

}  // namespace
}  // namespace sim
