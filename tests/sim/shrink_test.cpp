#include "sim/shrink/shrink.hpp"

#include <algorithm>
#include <filesystem>
#include <gtest/gtest.h>

#include "sim/check/history/read_text.hpp"
#include "sim/scenario/swarm.hpp"
#include "sim/shrink/sweep.hpp"
#include "tests/sim/scenario_text.hpp"

namespace sim {
namespace {

// Clients whose clocks are far too slow for what is promised: two hold one lock.
const char* const kPlanted = R"({"raftsim": 1, "name": "planted", "seeds": [1],
 "cluster": {"servers": 5, "clients": 6},
 "network": {"latency": {"dist": "lognormal", "p50": "1ms", "p99": "20ms"}, "loss": 0.005, "dup": 0.005},
 "clock": {"drift_ppm": 300000, "client_drift_ppm": -300000},
 "workload": [{"program": "locks", "keys": 2, "ttl": "1s", "hold": {"uniform": ["10ms", "2s"]}}],
 "timeline": [
   {"random": {"rate": "20/m"}, "do": "crash", "select": "one", "for": {"uniform": ["100ms", "2s"]}},
   {"random": {"rate": "20/m"}, "do": "partition", "shape": "isolate", "clients": "random", "select": "leader", "for": "2s"},
   {"random": {"rate": "20/m"}, "do": "pause", "select": "client:any", "for": "3s"},
   {"at": "20s", "do": "heal"}],
 "checks": ["raft_invariants", {"linearizable": "*"}, {"converge_within": "15s"}], "limits": {"sim": "60s"}})";

std::uint64_t failing_seed() {
  const auto scenario = parse_scenario(kPlanted, "planted").value();
  for (std::uint64_t seed = 1; seed < 50; ++seed) {
    const auto outcome = run_seed(scenario, seed);
    if (outcome.violation && outcome.violation->check == "linearizable") return seed;
  }
  ADD_FAILURE() << "no seed fails";
  return 0;
}

// So many looks at the time, which none but the caller knows.
ShrinkOptions with_looks(unsigned looks) {
  ShrinkOptions options;
  options.jobs = 2;
  options.percent_spent = [left = looks, looks]() mutable {
    if (left > 0) --left;
    return (looks - left) * 100 / looks;
  };
  return options;
}

TEST(Shrink, LeavesWhatFails) {
  const auto shrunk = shrink(kPlanted, failing_seed(), "small", with_looks(1500));
  ASSERT_TRUE(shrunk.ok()) << shrunk.error();
  EXPECT_EQ(shrunk->violation.check, "linearizable");
  EXPECT_LT(shrunk->after.steps, shrunk->before.steps);
  EXPECT_LE(shrunk->after.steps, 3u);
  EXPECT_LE(shrunk->after.clients, 3u);
  EXPECT_LE(shrunk->after.servers, 3u);
  EXPECT_LT(shrunk->after.events, shrunk->before.events / 4);
  const auto small = parse_scenario(shrunk->text, "small.json");
  ASSERT_TRUE(small.ok()) << small.error();
  EXPECT_EQ(small->name, "small");
  ASSERT_TRUE(small->schedule);
  EXPECT_FALSE(small->schedule->seed);
  const auto outcome = run_seed(small.value(), 0);
  ASSERT_TRUE(outcome.violation);
  EXPECT_EQ(outcome.violation->check, "linearizable");
}

// One slow write can make this scenario miss its deadline, and so can a few crashes.
std::string slow_disk(const std::string& fields) {
  return R"({"raftsim": 1, "name": "slow", "cluster": {"servers": 1, "clients": 1},
   "disk": {"latency": {"dist": "lognormal", "p50": "20ms", "p99": "5s"}},
   "workload": [{"program": "locks", "ttl": "1s", "hold": "1ms"}],
   "checks": [{"converge_within": "2s"}], "limits": {"sim": "10s"}, )" +
         fields + "}";
}

std::uint64_t server_crashes(const Shrunk& shrunk) {
  return run_seed(parse_scenario(shrunk.text, "small").value(), 0).coverage["server_crashes"];
}

// Removing the crash moves the disk's recorded latencies to its decisions about crashes.
TEST(Shrink, AddsNoFaultThatTheScenarioDoesNotEnable) {
  const auto text = slow_disk(R"("timeline": [
    {"at": "100ms", "do": "crash", "select": "server:1", "for": "10ms"}, {"at": "1s", "do": "heal"}])");
  int failing = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    const auto shrunk = shrink(text, seed, "small", {});
    if (!shrunk.ok()) continue;
    ++failing;
    EXPECT_LE(server_crashes(shrunk.value()), shrunk->after.steps - 1) << shrunk->text;
  }
  EXPECT_GE(failing, 5);
}

TEST(Shrink, ReducesARunWhoseOwnDrawsForceFaults) {
  const auto text = slow_disk(R"("timeline": [{"at": "1s", "do": "heal"}],
    "schedule": {"plain": true, "draws": {"disk 1": [[32, 1], [38, 1], [42, 1]], "clock c1": [[0, 7]]}})");
  const auto shrunk = shrink(text, 0, "small", {});
  ASSERT_TRUE(shrunk.ok()) << shrunk.error();
  EXPECT_LT(shrunk->after.draws, shrunk->before.draws);
  EXPECT_GT(server_crashes(shrunk.value()), 0u);
}

TEST(Shrink, EndsWhenNoEditChangesTheRun) {
  const auto* text = R"({"raftsim": 1, "name": "amnesia", "cluster": {"servers": 3, "clients": 1},
    "disk": {"forgets_votes": true}, "workload": [{"program": "locks"}],
    "timeline": [{"when": {"event": "vote_granted"}, "do": "crash", "select": "event.node", "for": "20ms"},
                 {"at": "3s", "do": "heal"}]})";
  const auto shrunk = shrink(text, 1, "small", with_looks(3000));
  ASSERT_TRUE(shrunk.ok()) << shrunk.error();
  EXPECT_TRUE(shrunk->finished);
  EXPECT_LT(shrunk->runs, 300u);
}

std::string outage(const std::string& program) {
  return R"({"raftsim": 1, "name": "outage", "cluster": {"servers": 1, "clients": 1},
   "timeline": [{"at": "100ms", "do": "crash", "select": "server:1"},
                {"at": "4s", "do": "restart", "select": "server:1"}, {"at": "5s", "do": "heal"}],
   "checks": [{"availability_min": 0.5}], "limits": {"sim": "10s"}, "workload": [{"program": ")" +
         program + "\"}]}";
}

TEST(Shrink, KeepsTheFaultThatLowersTheAvailability) {
  const auto shrunk = shrink(outage("register"), 1, "small", {});
  ASSERT_TRUE(shrunk.ok()) << shrunk.error();
  EXPECT_EQ(shrunk->after.clients, 1u);
  EXPECT_EQ(shrunk->after.steps, 3u);
  EXPECT_EQ(server_crashes(shrunk.value()), 1u);
}

TEST(Shrink, AcceptsAnIdleWorkloadWithoutAListOfClients) {
  EXPECT_TRUE(shrink(outage("idle"), 1, "small", {}).ok());
}

TEST(Shrink, IsNotFinishedIfItsLastRoundHadNoTime) {
  ShrinkOptions options;
  options.percent_spent = [] { return 96u; };
  EXPECT_FALSE(shrink(kPlanted, failing_seed(), "small", options).value().finished);
}

TEST(Story, KeepsSmallProbabilitiesWithASwitch) {
  const auto text = slow_disk(R"("network": {"loss": 0.00005, "dup": 0.000649}, "with": "sqlite",
    "timeline": [{"at": "1s", "do": "heal"}])");
  const auto scenario = scenario_of(story_of(text, 1));
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  EXPECT_EQ(scenario->network.loss.greatest(), 50);
  EXPECT_EQ(scenario->network.dup.greatest(), 649);
}

TEST(Story, KeepsAnExemptionAsLongAsItsFault) {
  auto story = story_of(kPlanted, 1);
  story.doc["network"]["links"].push_back({{"from", "any"}, {"to", "any"}, {"loss", 0}});
  story.doc["clock"]["client_drift_ppm"] = 0;
  const auto worlds = simpler_worlds(story);
  ASSERT_FALSE(worlds.empty());
  for (const auto& [doc, schedule] : worlds) {
    EXPECT_TRUE(doc["network"].contains("links") || !doc["network"].contains("loss"));
    EXPECT_TRUE(doc["clock"].contains("client_drift_ppm") || !doc["clock"].contains("drift_ppm"));
  }
}

TEST(Shrink, MakesNothingOfARunThatPasses) {
  auto text = std::string(kPlanted);
  text.replace(text.find("300000"), 6, "0");
  text.replace(text.find("-300000"), 7, "0");
  const auto shrunk = shrink(text, 1, "small", with_looks(100));
  ASSERT_FALSE(shrunk.ok());
  EXPECT_NE(shrunk.error().find("does not fail"), std::string::npos);
}

TEST(Story, NamesNoSchemaThatMayLieElsewhere) {
  const auto text = R"({"$schema": "./scenario.jsonschema", )" + std::string(kPlanted).substr(1);
  EXPECT_EQ(text_of(story_of(text, 1)), text_of(story_of(kPlanted, 1)));
}

TEST(Story, TellsWhatChanceDid) {
  auto scenario = parse_scenario(kPlanted, "planted").value();
  scenario.seeds = {2};
  const auto traced = trace_one(scenario);
  ASSERT_FALSE(traced.deeds.empty());
  const auto made = concrete(story_of(kPlanted, 2), scenario, traced.deeds, true);
  const auto told = scenario_of(made);
  ASSERT_TRUE(told.ok()) << told.error();
  EXPECT_EQ(told->timeline.size(), traced.deeds.size()) << "the heal at the end is one of them";
  for (const auto& step : told->timeline) EXPECT_TRUE(base::holds_alternative<At>(step.trigger));
  const auto outcome = run_seed(told.value(), 2);
  EXPECT_EQ(outcome.coverage.at("partitions"), run_seed(scenario, 2).coverage.at("partitions"));
}

TEST(Story, OfASwarmKeepsWhatItsSeedPlayed) {
  auto text = std::string(kPlanted);
  text.replace(text.find("\"seeds\""), 0, "\"swarm\": 2, ");
  const auto scenario = parse_scenario(text, "planted").value();
  for (const std::uint64_t seed : {1, 2, 3, 4}) {
    const auto told = scenario_of(story_of(text, seed));
    ASSERT_TRUE(told.ok()) << told.error();
    EXPECT_FALSE(told->steps_a_seed);
    EXPECT_EQ(told->timeline.size(), swarmed(scenario, seed).timeline.size());
    EXPECT_EQ(run_seed(told.value(), seed).digest, run_seed(scenario, seed).digest);
  }
}

TEST(Story, OfAHuntedSeedIsTheSameRun) {
  for (const auto* name :
       {"everything", "clock-jump", "disk-faults", "zones", "upgrade", "sqlite-disk-faults"}) {
    const auto path = std::string(LOCKD_SOURCE_DIR) + "/scenarios/" + name + ".json";
    auto scenario = standing(name);
    scenario.swarm = true;
    for (const std::uint64_t seed : {1, 2, 3}) {
      const auto told = scenario_of(story_of(check::read_text(path, "a scenario").value(), seed, true));
      ASSERT_TRUE(told.ok()) << told.error();
      EXPECT_EQ(run_seed(told.value(), 0).digest, run_seed(scenario, seed).digest)
          << name << ", seed " << seed;
    }
  }
}

TEST(Story, WhoseTuningIsLeftToChanceCanBeMadeSimpler) {
  auto story = story_of(kPlanted, 1);
  story.doc["cluster"]["tuning"] = "swarm";
  const auto worlds = simpler_worlds(story);
  EXPECT_TRUE(std::ranges::any_of(
      worlds, [](const Story& simpler) { return !simpler.doc["cluster"].contains("tuning"); }));
}

TEST(Story, DoesNotShortenAStepOfNoDuration) {
  auto story = story_of(kPlanted, 1);
  story.doc["timeline"][0] = {{"at", "1s"}, {"do", "crash"}, {"select", "server:1"}, {"for", "0s"}};
  EXPECT_TRUE(simpler_steps(story, 0).empty());
}

TEST(Story, KeepsDiskFaultsDisabled) {
  auto story = story_of(kPlanted, 1);
  story.doc["disk"] = {{"lost", 0}, {"torn", 0.0}, {"latency", "1ms"}};
  const auto worlds = simpler_worlds(story);
  ASSERT_FALSE(worlds.empty());
  for (const auto& simpler : worlds) EXPECT_EQ(simpler.doc["disk"], story.doc["disk"]);
}

TEST(Shrink, TakesASeedOfASwarm) {
  auto scenario = parse_scenario(kPlanted, "planted").value();
  scenario.swarm = true;
  std::uint64_t seed = 1;
  while (seed < 100 && !run_seed(scenario, seed).violation) ++seed;
  auto options = with_looks(50);
  options.swarm = true;
  const auto shrunk = shrink(kPlanted, seed, "small", options);
  ASSERT_TRUE(shrunk.ok()) << shrunk.error();
  EXPECT_TRUE(run_seed(parse_scenario(shrunk->text, "small").value(), 0).violation);
}

TEST(Shrink, IsStoppedWithWhatItHas) {
  const auto seed = failing_seed();
  auto options = with_looks(1'000'000);
  options.stop = [looks = 0]() mutable { return ++looks > 60; };
  const auto shrunk = shrink(kPlanted, seed, "small", options);
  ASSERT_TRUE(shrunk.ok()) << shrunk.error();
  EXPECT_FALSE(shrunk->finished);
  EXPECT_TRUE(run_seed(parse_scenario(shrunk->text, "small").value(), 0).violation);
  options.stop = [] { return true; };
  EXPECT_NE(shrink(kPlanted, seed, "small", options).error().find("interrupted before"), std::string::npos);
}

TEST(Regressions, PassAsLongAsTheirBugIsMended) {
  int found = 0;
  for (const auto& entry : std::filesystem::directory_iterator(LOCKD_SOURCE_DIR "/scenarios/regressions")) {
    if (entry.path().extension() != ".json") continue;
    const auto scenario = read_scenario(entry.path());
    ASSERT_TRUE(scenario.ok()) << scenario.error();
    EXPECT_TRUE(scenario->schedule) << entry.path();
    const auto outcome = run_seed(scenario.value(), 0);
    EXPECT_FALSE(outcome.violation) << entry.path() << ": " << outcome.violation->what;
    EXPECT_FALSE(outcome.inconclusive) << entry.path();
    ++found;
  }
  EXPECT_GE(found, 3);
}

TEST(Story, MovesClientsUpWithTheirDraws) {
  auto story = story_of(kPlanted, 2);
  story.doc["timeline"].push_back({{"at", "1s"}, {"do", "pause"}, {"select", "client:3"}, {"for", "1s"}});
  story.doc["timeline"].push_back({{"at", "1s"}, {"do", "pause"}, {"select", "client:2"}, {"for", "1s"}});
  story.schedule.draws = {{"client 3", {{1, 1}}}, {"network s1>c2", {{1, 2}}}, {"network c4>s1", {{1, 3}}}};
  const auto made = without_client(story, 2);
  EXPECT_EQ(made.doc["cluster"]["clients"], 5);
  EXPECT_EQ(made.doc["timeline"].size(), 5u);
  EXPECT_EQ(made.doc["timeline"].back()["select"], "client:2");
  const std::map<std::string, Overrides> moved = {{"client 2", {{1, 1}}}, {"network c3>s1", {{1, 3}}}};
  EXPECT_EQ(made.schedule.draws, moved);
}

TEST(Sweep, CountsEveryPlaceAndTriesEach) {
  const auto text = R"({"raftsim": 1, "name": "short", "cluster": {"servers": 3, "clients": 1},
   "network": {"latency": "1ms"}, "workload": [{"program": "locks"}],
   "timeline": [{"at": "1s", "do": "heal"}],
   "checks": ["raft_invariants", {"linearizable": "*"}, {"converge_within": "20s"}], "limits": {"sim": "30s"}})";
  const auto scenario = parse_scenario(text, "short").value();
  const auto counted = trace_one(scenario);
  ASSERT_FALSE(counted.tried.violation);
  const auto crashes = places_of(counted, SweepOf::crashes, 1);
  const auto timers = places_of(counted, SweepOf::timers, 1);
  const auto messages = places_of(counted, SweepOf::messages, 1);
  EXPECT_GT(crashes.size(), 10u);
  EXPECT_GT(timers.size(), 10u);
  EXPECT_GT(messages.size(), 100u);
  SweepOptions options;
  options.what = SweepOf::crashes;
  options.every = 4;
  options.jobs = 2;
  const auto swept = sweep(scenario, counted, options);
  EXPECT_EQ(swept.places, crashes.size());
  EXPECT_EQ(swept.runs, swept.chosen);
  EXPECT_LT(swept.chosen, swept.places / 2);
  EXPECT_TRUE(swept.failures.empty()) << swept.failures.front().violation.what;
}

TEST(Sweep, FlipsOneChance) {
  auto scenario = parse_scenario(kPlanted, "planted").value();
  scenario.seeds = {3};
  const auto before = run_seed(scenario, 3);
  Schedule schedule;
  schedule.seed = 3;
  schedule.flips = {{"disk 1", FaultSite::crash_after, 2}};
  scenario.schedule = schedule;
  const auto after = run_seed(scenario, 3);
  EXPECT_NE(before.digest, after.digest);
}

}  // namespace
}  // namespace sim
