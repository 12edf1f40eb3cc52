// Tests that a pass means that the scenario happened as written, and did no harm.
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "sim/campaign/report.hpp"
#include "sim/shrink/shrink.hpp"
#include "sim/world/world.hpp"

namespace sim::verdicts {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using namespace std::chrono_literals;

json line(const std::string& command, const std::string& offset = "1s") {
  return {{"command", command}, {"offset", offset}};
}

std::string text_of(const std::vector<json>& workload, const std::string& timeline,
                    const std::string& more = "") {
  return R"({"raftsim": 1, "name": "x", "workload": )" + json(workload).dump() + R"(, "timeline": [)" +
         timeline + "]" + (more.empty() ? "" : ", " + more) + "}";
}

Scenario scenario_of(const std::string& text) {
  auto scenario = parse_scenario(text, "s.json");
  EXPECT_TRUE(scenario.ok()) << scenario.error();
  return std::move(scenario).value();
}

RunResult play(const std::vector<json>& workload, const std::string& timeline, const std::string& more = "") {
  return run_seed(scenario_of(text_of(workload, timeline, more)), 1);
}

std::string failed_check(const RunResult& result) {
  return result.violation ? result.violation->check : "";
}

std::string error_of(const std::string& timeline, const std::string& more = "") {
  const auto scenario = parse_scenario(text_of({line("lockctl run a -- true")}, timeline, more), "s.json");
  return scenario.ok() ? "" : scenario.error();
}

TEST(FaultWithoutAnEnd, LastsUntilTheWorkHasEnded) {
  const auto result = play({line("lockctl run -t 60s a -- sleep 4m")},
                           R"({"at": "100s", "do": "crash", "select": "majority"})");
  EXPECT_EQ(result.figures.at("commands_killed"), 1u);
  EXPECT_EQ(failed_check(result), "");
  EXPECT_LT(result.simulated, 4min);
}

TEST(FaultWithoutAnEnd, RecursUntilTheWorkHasEnded) {
  const auto result = play({line("lockctl run a -- sleep 200")},
                           R"({"every": "30s", "do": "crash", "select": "leader", "for": "1s"})");
  EXPECT_EQ(result.coverage.at("server_crashes"), 6u);
}

TEST(FaultWithoutAnEnd, DoesNotKeepTheRunGoingForAClientThatIsDown) {
  const auto result =
      play({line("lockctl run a -- sleep 10")}, R"({"at": "5s", "do": "crash", "select": "client:1"})");
  EXPECT_LT(result.simulated, 3min);
  EXPECT_THAT(result.idle, IsEmpty());
}

TEST(HealStep, CanBeFollowedByOtherSteps) {
  const auto result = play({line("lockctl run -t 9s a -- sleep 40")},
                           R"({"at": "5s", "do": "partition", "shape": "isolate", "select": "client:1"},
                              {"at": "6s", "do": "heal"}, {"at": "20s", "do": "crash", "select": "all"})");
  EXPECT_THAT(result.idle, IsEmpty());
  EXPECT_EQ(result.coverage.at("server_crashes"), 3u);
  EXPECT_EQ(result.figures.at("commands_killed"), 1u);
}

TEST(PartitionBySides, CutsOnlyTheLinksBetweenThem) {
  const auto kills = [](const std::string& sides) {
    return play({line("lockctl run -t 9s a -- sleep 20")},
                R"({"at": "5s", "do": "partition", "sides": )" + sides + R"(}, {"at": "18s", "do": "heal"})")
        .figures.at("commands_killed");
  };
  EXPECT_EQ(kills(R"([["server:1", "client:1"], [2, 3]])"), 1u);
  EXPECT_EQ(kills(R"([["server:1"], [2, 3, "client:1"]])"), 0u);
  EXPECT_EQ(kills("[[1], [2, 3]]"), 0u);
  EXPECT_EQ(kills(R"([["any"], ["client:1"]])"), 1u);
  EXPECT_THAT(error_of(R"({"at": "1s", "do": "partition", "sides": [[1, 2], [2]]})"),
              HasSubstr("list each machine once"));
}

TEST(DelayStep, IsAddedToEachRoundTripWhileItLasts) {
  const auto wait = [](const std::string& who, const std::string& start) {
    return play({line("lockctl run a -- true", start)},
                R"({"at": "2s", "do": "delay", "by": "200ms", "for": "5s", )" + who +
                    R"(}, {"at": "12s", "do": "heal"})")
        .figures.at("longest_wait");
  };
  const auto both_ways = wait(R"("select": "client:1")", "3s");
  EXPECT_GE(both_ways, 200u);
  EXPECT_LT(both_ways % 200, 50u);
  EXPECT_EQ(wait(R"("links": [["client:1", "server:1"], ["client:1", "server:2"], ["client:1", "server:3"]])",
                 "3s") /
                200,
            both_ways / 200);
  EXPECT_LT(wait(R"("select": "client:1")", "8s"), 50u);
}

RunResult play_loss(const std::string& keys) {
  return play({line("lockctl run -t 3s a -- sleep 20")}, R"({"at": "3s", "do": "loss", )" + keys + "}");
}

TEST(LossStep, LosesMessagesOnItsLinksWhileItLasts) {
  const auto kills = [](const std::string& keys) {
    const auto result = play_loss(R"("probability": 1, )" + keys);
    EXPECT_EQ(failed_check(result), "") << keys;
    EXPECT_EQ(result.coverage.at("losses"), 1u);
    return result.figures.at("commands_killed");
  };
  EXPECT_EQ(kills(R"("select": "client:1", "for": "5s")"), 1u);
  EXPECT_EQ(kills(R"("select": "client:1", "for": "100ms")"), 0u);
  EXPECT_EQ(kills(R"("sides": [["client:1"], ["any"]], "for": "5s")"), 1u);
  EXPECT_EQ(kills(R"("links": [["server:1", "server:2"]], "for": "5s")"), 0u);
}

TEST(LossStep, EndsWithAHealUnlessItIsPermanent) {
  const auto kills = [](const std::string& heal) {
    return play_loss(R"("probability": 1, "select": "client:1")" + heal +
                     R"(}, {"at": "3100ms", "do": "heal")")
        .figures.at("commands_killed");
  };
  EXPECT_EQ(kills(""), 0u);
  EXPECT_EQ(kills(R"(, "heal": "never")"), 1u);
}

TEST(LossStep, NeedsAProbabilityAbove0ToHaveAnEffect) {
  EXPECT_THAT(play_loss(R"("probability": 0.1, "select": "all", "for": "1s")").idle, IsEmpty());
  EXPECT_EQ(play_loss(R"("probability": 0, "select": "all", "for": "1s")").idle.size(), 1u);
  EXPECT_THAT(error_of(R"({"at": "1s", "do": "loss", "select": "all", "rate": 0.1})"),
              HasSubstr(R"('probability' is missing; example: "probability": 0.2)"));
}

TEST(LossStep, IsShrunkToTheMachineAndTheTimeThatMatter) {
  const auto text = text_of({line("lockctl run -t 3s a -- sleep 20")},
                            R"({"at": "2s", "do": "loss", "select": "one", "probability": 0.01, "for": "1s"},
                               {"at": "3s", "do": "loss", "select": "client:any", "probability": 1, "for": "16s"})",
                            R"("expect": {"commands_killed": 0})");
  const auto shrunk = scenario_of(shrink(text, 1, "small", {}).value().text);
  ASSERT_EQ(std::ranges::count(shrunk.timeline, "loss", &Step::words), 1);
  EXPECT_EQ(shrunk.timeline.front().select.number, 1u);
  EXPECT_LT(Duration(shrunk.timeline.front().duration_ns.value().greatest()), 16s);
}

TEST(Links, CanBeShrunkIfTheyHaveNumbersAndSets) {
  const auto text =
      text_of({line("lockctl run -t 3s a -- sleep 20"), line("lockctl run b -- true")},
              R"({"at": "3s", "do": "partition", "links": [[3, 2], ["client:1", "any"]], "for": "9s"})",
              R"("expect": {"commands_killed": 0})");
  const auto shrunk = json::parse(shrink(text, 1, "small", {}).value().text);
  EXPECT_EQ(shrunk["timeline"][0]["links"].dump(), R"([["client:1","any"]])");
}

TEST(FaultThatNoClientMeets, HasNoEffect) {
  const auto idle = [](const std::string& step) {
    return play({line("lockctl run a -- sleep 2"), line("lockctl run b -- sleep 2", "10s")},
                step + R"(, {"at": "20s", "do": "heal"})")
        .idle.size();
  };
  EXPECT_EQ(idle(R"({"at": "2s", "do": "crash", "select": "one", "for": "1s"})"), 0u);
  EXPECT_EQ(idle(R"({"at": "5s", "do": "pause", "select": "one", "for": "1s"})"), 1u);
  EXPECT_EQ(idle(R"({"at": "5s", "do": "crash", "select": "all", "for": "1s"})"), 0u);
  EXPECT_EQ(idle(R"({"at": "2s", "do": "partition", "sides": [["client:1"], [1, 2, 3]], "for": "1s"})"), 0u);
  EXPECT_EQ(idle(R"({"at": "2s", "do": "partition", "sides": [["client:2"], [1, 2, 3]], "for": "1s"})"), 1u);
  EXPECT_EQ(idle(R"({"at": "2s", "do": "partition", "sides": [["client:1"], ["client:2"]], "for": "1s"})"),
            1u);
  EXPECT_EQ(idle(R"({"at": "15s", "do": "crash", "select": "all"})"), 1u);
  EXPECT_EQ(idle(R"({"at": "2s", "do": "pause", "select": "client:2", "for": "1s"})"), 1u);
  EXPECT_EQ(idle(R"({"at": "8s", "do": "crash", "select": "client:2", "for": "5s"})"), 0u);
  EXPECT_EQ(idle(R"({"at": "5s", "do": "clock_jump", "select": "client:2", "by": "1s"})"), 0u);
  EXPECT_EQ(idle(R"({"at": "5s", "do": "clock_jump", "select": "client:1", "by": "1s"})"), 1u);
  EXPECT_EQ(idle(R"({"at": "15s", "do": "restart", "rolling": true})"), 1u);
}

TEST(FaultThatNoClientMeets, IsInconclusiveInASingleSeed) {
  const auto scenario =
      scenario_of(text_of({line("lockctl run a -- true")},
                          R"({"at": "5s", "do": "crash", "select": "all"}, {"at": "6s", "do": "heal"})",
                          R"("seeds": {"first": 1, "count": 10})"));
  Summary summary;
  summary.add(scenario, run_seed(scenario, 1));
  summary.close(scenario);
  EXPECT_EQ(verdict_of(summary), Verdict::inconclusive);
}

TEST(NumberedClients, AreTheOnlyOnes) {
  auto first = line("lockctl run a -- true"), second = first;
  first["clients"] = json::array({1});
  second["clients"] = json::array({2});
  EXPECT_EQ(scenario_of(text_of({first, second}, "")).clients, 2u);
}

TEST(WallClock, DecidesThePeriodOfAJob) {
  const auto runs = [](const std::string& step, const std::string& clock) {
    const std::string job = "lockctl once --every hour a -- sleep 1";
    return play({line(job), line(job, "8s")}, step + R"({"at": "12s", "do": "heal"})",
                R"("clock": {"start": "2026-01-01T00:59:50")" + clock + "}")
        .figures.at("locks_granted");
  };
  EXPECT_EQ(runs("", R"(, "offset": "-10m")"), 1u);
  EXPECT_EQ(runs(R"({"at": "6s", "do": "clock_jump", "select": "client:2", "by": "1h"}, )",
                 R"(, "offset": "-10m")"),
            2u);
  EXPECT_EQ(runs("", R"(, "offset": "-10m", "nodes": {"client:2": {"offset": "10m"}})"), 2u);
}

TEST(WallClock, DriftsWithItsMachine) {
  const Queue queue;
  Clock clock(queue, 5s, 0, -2s);
  clock.step_wall(3s);
  clock.jump(1h);
  EXPECT_EQ(clock.wall(), 1s);
  auto cron = line("lockctl run a -- true");
  cron["cron"] = "* * * * *";
  const auto starts = [&](const std::string& ppm) {
    return play({cron}, R"({"at": "170s", "do": "heal"})", R"("clock": {"client_drift_ppm": )" + ppm + "}")
        .figures.at("locks_granted");
  };
  EXPECT_EQ(starts("100000"), starts("0") + 1);
}

TEST(WallClock, MakesCronRepeatOnlyAWildcardAfterAStepBack) {
  const auto doubled = [](const std::string& times) {
    auto cron = line("lockctl run a -- true");
    cron["cron"] = times;
    return play(
               {cron},
               R"({"at": "70s", "do": "clock_jump", "select": "client:1", "by": "-90s"}, {"at": "170s", "do": "heal"})")
        .figures.at("jobs_doubled");
  };
  EXPECT_EQ(doubled("* * * * *"), 1u);
  EXPECT_EQ(doubled("1 0 * * *"), 0u);
}

TEST(DefaultChecks, RunUnlessTheyAreSkipped) {
  const auto forgetful = [](const std::string& keys) {
    return failed_check(play(
        {{{"program", "locks"}}},
        R"({"when": {"event": "vote_granted"}, "do": "crash", "select": "event.node", "for": "20ms"}, {"at": "3s", "do": "heal"})",
        R"("disk": {"forgets_votes": true}, )" + keys));
  };
  EXPECT_EQ(forgetful(R"("checks": ["harm_explained"])"), "raft_invariants");
  EXPECT_EQ(forgetful(R"("checks": [])"), "raft_invariants");
  EXPECT_EQ(forgetful(R"("skip": ["raft_invariants"])"), "");
  EXPECT_TRUE(scenario_of(text_of({line("lockctl run a -- true")}, "")).checks.harm_explained);
  EXPECT_THAT(error_of("", R"("checks": ["each_once"], "skip": ["each_once"])"),
              HasSubstr("remove one of the two"));
}

TEST(DefaultChecks, AcceptWhatALongDistanceCosts) {
  for (const std::string latency : {"100ms", "150ms", "250ms"}) {
    for (const char* command :
         {"lockctl flock /tmp/a sleep 1", "lockctl run -t 1s a -- sleep 5", "lockctl status a"}) {
      const json entry{{"command", command}, {"clients", 3}, {"repeat", "100ms"}};
      EXPECT_EQ(failed_check(play({entry}, R"({"at": "30s", "do": "heal"})",
                                  R"("network": {"latency": ")" + latency + "\"}")),
                "")
          << latency << ": " << command;
    }
  }
}

std::vector<json> beyond_the_lease(const std::string& first = "-t 4s", const std::string& second = "") {
  return {line("token=$(lockctl acquire " + first + " a); sleep 10; lockctl release a --token $token"),
          line("lockctl run " + second + " a -- sleep 2", "2s")};
}

TEST(OverlappingWork, IsAViolationThatNamesTheScript) {
  const auto result = play(beyond_the_lease(), "");
  ASSERT_EQ(failed_check(result), "overlap");
  EXPECT_THAT(result.violation->what, testing::StartsWith("client 2 began its work under a at 5."));
  EXPECT_THAT(result.violation->lines.front(), HasSubstr("the script caused it"));
  EXPECT_EQ(failed_check(play(beyond_the_lease("-t 4s", "-s"), "")), "overlap");
  EXPECT_EQ(
      failed_check(play(
          {line("lockctl run -t 3s --on-lost warn a -- sleep 15"), line("lockctl run a -- sleep 2", "2s")},
          R"({"at": "3s", "do": "partition", "shape": "isolate", "select": "client:1", "for": "8s"}, {"at": "20s", "do": "heal"})")),
      "overlap");
}

TEST(OverlappingWork, IsNoViolationIfTheLockOrTheScenarioAllowsIt) {
  EXPECT_EQ(failed_check(play(beyond_the_lease("-t 30s"), "")), "");
  EXPECT_EQ(failed_check(play(beyond_the_lease("-s -t 4s", "-s"), "")), "");
  EXPECT_EQ(failed_check(play(beyond_the_lease(), "", R"("expect": {"overlaps": 1})")), "");
  EXPECT_EQ(failed_check(play(beyond_the_lease(), "", R"("expect": {"overlaps": 0})")), "expect");
}

TEST(OverlappingWork, EndsWithAPauseFromWhichTheMachineNeverResumes) {
  const std::string faults = R"({"at": "3s", "do": "pause", "select": "client:1"},
      {"at": "10s", "do": "crash", "select": "client:1"}, {"at": "20s", "do": "heal"})";
  for (const char* command :
       {"lockctl run -t 3s a -- sleep 20", "lockctl acquire -t 3s --while-pid $$ a; sleep 20"}) {
    EXPECT_EQ(failed_check(play({line(command), line("lockctl run a -- sleep 9", "2s")}, faults)), "")
        << command;
  }
}

TEST(OverlappingWork, LastsUntilAPausedMachineResumes) {
  for (const char* command :
       {"lockctl run -t 3s a -- sleep 20", "lockctl acquire -t 3s --while-pid $$ a; sleep 20"}) {
    const auto after = [&](const std::string& fault) {
      return play({line(command), line("lockctl run a -- sleep 1", "2s")},
                  R"({"at": "3s", "select": "client:1", )" + fault + R"(}, {"at": "20s", "do": "heal"})");
    };
    for (const std::string fault : {R"("do": "suspend")", R"("do": "pause")"}) {
      const auto resumed = after(fault + R"(, "for": "9s")");
      ASSERT_EQ(failed_check(resumed), "overlap") << command;
      EXPECT_THAT(resumed.violation->lines.front(), HasSubstr("as after a pause"));
      EXPECT_EQ(failed_check(after(fault + R"(, "for": "300ms")")), "") << command;
    }
  }
}

TEST(OverlappingWork, ExceedsTheSlotsOfASemaphore) {
  const auto with = [](const std::string& slots) {
    const auto command = [&](const std::string& lease) {
      return "lockctl acquire -t " + lease + " -S " + slots + " a; sleep 9";
    };
    return play({line(command("30s")), line(command("2s"), "2s"), line(command("30s"), "3s")},
                R"({"at": "15s", "do": "heal"})");
  };
  EXPECT_EQ(failed_check(with("3")), "");
  const auto overfull = with("2");
  ASSERT_EQ(failed_check(overfull), "overlap");
  EXPECT_THAT(overfull.violation->lines.front(), HasSubstr("the script caused it"));
}

TEST(OverlappingWork, IsTheFaultOfLockdIfBothHoldsExisted) {
  HoldLog holds;
  std::vector<WorkSpan> spans;
  for (const std::uint32_t client : {1, 2}) {
    holds.on_grant("a", lock::Token(client), client * 1s);
    spans.push_back({.names = {"a"},
                     .token = lock::Token(client),
                     .slots = {{"a", 1}},
                     .started = client * 1s,
                     .ended = 5s});
  }
  holds.on_end("a", lock::Token(1), 3s);
  const auto overlaps = find_overlaps(spans, holds);
  ASSERT_EQ(overlaps.size(), 1u);
  EXPECT_FALSE(overlaps.front().had_hold_ended);
}

TEST(ExpectedLimits, HoldInEveryMode) {
  auto scenario = scenario_of(text_of({line("lockctl run a -- false")}, R"({"at": "5s", "do": "heal"})",
                                      R"("expect": {"exit_codes": [0]})"));
  scenario.with_option = {"chaos"};
  EXPECT_EQ(failed_check(run_seed(scenario, 1)), "expect");
  scenario.with_option = {"none"};
  scenario.swarm = true;
  EXPECT_EQ(failed_check(run_seed(scenario, 1)), "expect");
  scenario.ignores_bounds = true;
  EXPECT_EQ(failed_check(run_seed(scenario, 1)), "");
}

TEST(DefaultSeeds, AreTwentyForCommandLines) {
  EXPECT_EQ(scenario_of(text_of({line("lockctl run a -- true")}, "")).seeds.size(), 20u);
  EXPECT_EQ(scenario_of(text_of({{{"program", "locks"}}}, "")).seeds.size(), 1u);
}

TEST(WaitPercentiles, SpanAllSeeds) {
  FigureTotals totals;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const std::uint64_t longest = seed <= 3 ? 12'345 : 7;
    totals.add(seed,
               {{"p90_wait", longest}, {"p99_wait", longest}, {wait_key(longest), 1}, {wait_key(5), 1}});
  }
  EXPECT_EQ(totals.total_of(*find_figure("p90_wait"))->value, 7u);
  EXPECT_EQ(totals.total_of(*find_figure("p99_wait"))->value, 12'345u);
}

TEST(ShrunkLimit, KeepsItsCluster) {
  const auto text = text_of(
      {line("lockctl run -t 3s a -- sleep 8")},
      R"({"at": "2s", "do": "partition", "shape": "isolate", "select": "client:1"}, {"at": "7s", "do": "heal"})",
      R"("cluster": {"servers": 3}, "network": {"latency": "7ms"}, "expect": {"commands_killed": 0})");
  ShrinkOptions options;
  options.percent_spent = [runs = 0U]() mutable { return ++runs / 4; };
  const auto shrunk = json::parse(shrink(text, 1, "small", options).value().text);
  EXPECT_EQ(shrunk["cluster"]["servers"], 3);
  EXPECT_EQ(shrunk["network"]["latency"], "7ms");
}

TEST(GuessedScenario, GetsTheRightKeyWithEachError) {
  for (const auto& [step, advice] : std::vector<std::pair<std::string, std::string>>{
           {R"({"time": "5s", "do": "heal"})", "'at'"},
           {R"({"at": "5s", "type": "crash"})", "'do'"},
           {R"({"at": "5s", "do": "kill"})", "'crash'"},
           {R"({"at": "5s", "do": "crash", "node": 1})", "'select'"},
           {R"({"at": "5s", "do": "crash", "select": 1})", "\"server:1\""},
           {R"({"at": "5s", "do": "partition"})", "\"sides\""},
           {R"({"at": "5s", "do": "partition", "groups": [[1], [2, 3]]})", "\"sides\""},
           {R"({"at": "5s", "do": "clock_skew"})", "'clock_jump'"},
           {R"({"at": "5s", "do": "clock_jump", "offset": "1s"})", "'by'"}})
    EXPECT_THAT(error_of(step), HasSubstr(advice));
}

}  // namespace
}  // namespace sim::verdicts
