// Tests what counts as the work of a command line, and how a run ends.
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>
#include <sstream>

#include "sim/world/world.hpp"

namespace sim::work {
namespace {

using nlohmann::json;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;
using namespace std::chrono_literals;

json line(const std::string& command, const std::string& offset = "1s", const json& more = json::object()) {
  json entry{{"command", command}, {"offset", offset}};
  entry.update(more);
  return entry;
}

RunResult play(const std::vector<json>& workload, const std::string& timeline = "",
               const std::string& more = "", std::uint64_t seed = 1, const RunOptions& options = {}) {
  const auto scenario =
      parse_scenario(R"({"raftsim": 1, "name": "x", "workload": )" + json(workload).dump() +
                         R"(, "timeline": [)" + timeline + "]" + (more.empty() ? "" : ", " + more) + "}",
                     "s.json");
  EXPECT_TRUE(scenario.ok()) << scenario.error();
  return run_seed(scenario.value(), seed, options);
}

std::string verdict_of(const RunResult& result) {
  return result.violation ? result.violation->check : result.inconclusive.value_or("pass");
}

std::uint64_t exits(const RunResult& result, const std::string& end) {
  std::uint64_t count = 0;
  for (const auto& [key, value] : result.figures) {
    if (const auto exit = exit_of_key(key); exit && exit->end == end) count += value;
  }
  return count;
}

constexpr const char* kEndAt20 = R"({"at": "20s", "do": "heal"})";

// Another client holds the lock a from 1s to 11s.
RunResult beside_holder(const std::string& script) {
  return play({line("lockctl run a -- sleep 10"), line(script, "2s")}, kEndAt20);
}

TEST(FailedAcquire, IsFollowedByWorkUnlessTheScriptGivesUp) {
  for (const char* script :
       {"lockctl acquire -n a; sleep 1; lockctl release a", "lockctl acquire -n a || true; sleep 1",
        "lockctl acquire -n -E 0 a || exit; sleep 1; lockctl release a", "lockctl acquire -n -s a; sleep 1",
        "lockctl acquire -w 1s a,b; lockctl status b --set done",
        "lockctl acquire -n a && sleep 1; sleep 1; lockctl release a",
        "lockctl acquire -n a; lockctl acquire b; sleep 1; lockctl release b"}) {
    const auto result = beside_holder(script);
    ASSERT_EQ(verdict_of(result), "overlap") << script;
    EXPECT_THAT(result.violation->lines.front(), HasSubstr("the script caused it: client 2 continued"))
        << script;
  }
  for (const char* script :
       {"lockctl acquire -n a || exit; sleep 1; lockctl release a", "lockctl acquire -n a || sleep 1",
        "lockctl acquire -n a && sleep 1; lockctl release a",
        "lockctl acquire -n a && sleep 1 && lockctl release a; sleep 1",
        "trap 'lockctl release a' EXIT; lockctl acquire -n a || exit; sleep 1",
        "lockctl acquire -n a || lockctl acquire -n b || exit; sleep 1; lockctl release b",
        "lockctl acquire -n a || sleep 1; lockctl acquire a || exit; sleep 1; lockctl release a",
        "lockctl acquire -n a; lockctl status a"})
    EXPECT_EQ(verdict_of(beside_holder(script)), "pass") << script;
}

TEST(FailedAcquire, InADeadlockIsFollowedByWork) {
  const auto script = [](const std::string& first, const std::string& second) {
    return line("lockctl acquire " + first + "; sleep 1; lockctl acquire " + second +
                "; sleep 5; lockctl release a; lockctl release b");
  };
  EXPECT_EQ(verdict_of(play({script("a", "b"), script("b", "a")}, kEndAt20)), "overlap");
}

TEST(WorkUnderAnyName, BelongsToTheGrantedName) {
  const auto with = [](const std::string& lease) {
    return play({line("lockctl acquire -t " + lease + " --any a,b || exit; sleep 5", "1s", {{"clients", 3}})},
                kEndAt20);
  };
  EXPECT_EQ(verdict_of(with("6s")), "pass");
  EXPECT_EQ(verdict_of(with("2s")), "overlap");
}

TEST(JobsUnderAcquire, AreCountedLikeThoseUnderRun) {
  const auto figures = [](const std::string& script) {
    return play({line(script, "0s", {{"cron", "10s"}, {"clients", 3}})}, R"({"at": "25s", "do": "heal"})")
        .figures;
  };
  EXPECT_EQ(figures("lockctl acquire a || exit; sleep 1; lockctl release a").at("jobs_doubled"), 6u);
  const auto skipping = figures("lockctl acquire -n -t 5s a || exit 0; sleep 1");
  EXPECT_EQ(skipping.at("jobs_doubled") + skipping.at("jobs_missed"), 0u);
  EXPECT_EQ(figures("lockctl acquire a || exit; false; lockctl release a").at("jobs_missed"), 3u);
}

TEST(JobThatRunsEarly, HasMissedItsTime) {
  const auto missed = [](const std::string& step) {
    return play({line("lockctl run a -- sleep 1", "0s", {{"cron", "0 3 * * *"}})},
                R"({"at": "1s", "do": "clock_jump", "select": "client:1", "by": ")" + step +
                    R"("}, {"at": "4m", "do": "heal"})",
                R"("clock": {"start": "2026-01-01T02:57"})")
        .figures.at("jobs_missed");
  };
  EXPECT_EQ(missed("30s"), 0u);
  EXPECT_EQ(missed("2m"), 1u);
}

TEST(HoldWithoutALine, IsMetByAFaultAndFoundByASelector) {
  const auto idle = [](const std::string& at, const std::string& select) {
    return play({line("lockctl acquire --owner freeze a"), line("lockctl release --owner freeze a", "10s")},
                R"({"at": ")" + at + R"(", "do": "partition", "shape": "isolate", "select": ")" + select +
                    R"(", "for": "2s"}, )" + kEndAt20)
        .idle;
  };
  EXPECT_THAT(idle("5s", "leader"), IsEmpty());
  EXPECT_THAT(idle("5s", "holder:a"), IsEmpty());
  EXPECT_EQ(idle("15s", "leader").size(), 1u);
}

TEST(PausedMachine, StopsItsCommandToo) {
  for (const std::string fault : {"pause", "suspend"}) {
    const auto after = [&](const std::string& command, const std::string& time) {
      return play({line(command)}, R"({"at": "4500ms", "do": ")" + fault +
                                       R"(", "select": "client:1", "for": ")" + time + R"("}, )" + kEndAt20);
    };
    EXPECT_EQ(exits(after("lockctl run -t 9s a -- sleep 4", "12s"), "122"), 1u) << fault;
    EXPECT_EQ(exits(after("lockctl run -t 9s a -- sleep 4", "1s"), "0"), 1u) << fault;
    EXPECT_EQ(exits(after("lockctl flock --ttl 9s /a sleep 4", "12s"), "122"), 1u) << fault;
    EXPECT_EQ(exits(after("lockctl acquire -t 9s --while-pid $$ a; sleep 4", "12s"), "143"), 1u) << fault;
  }
}

TEST(PausedMachine, ThatNeverResumesIsReplacedLikeACrashedOne) {
  const auto result = play({line("lockctl run a -- sleep 60"), line("lockctl run a -- sleep 1", "2s")},
                           R"({"at": "7s", "do": "pause", "select": "client:1"})",
                           R"("expect": {"longest_takeover": {"max": "16s"}, "exit_codes": [0]})");
  EXPECT_EQ(verdict_of(result), "pass");
  EXPECT_EQ(exits(result, kScriptCrashed), 1u);
}

TEST(SkippedBranch, ShowsThatTheScriptHasTestedItsAcquire) {
  EXPECT_EQ(verdict_of(beside_holder("lockctl acquire -n a && sleep 1; lockctl run b -- sleep 1")), "pass");
}

TEST(ReleaseOfOneName, LeavesTheWorkUnderTheOthersUnprotected) {
  const auto beside_waiter = [](const std::string& rest) {
    return play({line("lockctl acquire a,b || exit; sleep 2; lockctl release a; " + rest),
                 line("lockctl run b -- sleep 1", "2s")},
                kEndAt20);
  };
  EXPECT_THAT(beside_waiter("sleep 4; lockctl release b").violation.value().lines,
              Contains(HasSubstr("had freed all names")));
  EXPECT_EQ(verdict_of(beside_waiter("lockctl release b; sleep 4")), "pass");
  EXPECT_EQ(verdict_of(beside_waiter("sleep 4; lockctl acquire b || exit; lockctl release b")), "pass");
}

TEST(OneOwner, OnTwoMachinesOverlapsUnlessOneOnlyJoinsTheHold) {
  const auto job = line("lockctl acquire --owner x a || exit; sleep 5; lockctl release --owner x a");
  EXPECT_THAT(play({job, job}, kEndAt20).violation.value().lines, Contains(HasSubstr("the same owner")));
  EXPECT_EQ(verdict_of(play({job, line("lockctl run --owner x a -- sleep 1", "2s")}, kEndAt20)), "pass");
}

TEST(CronLine, HasOnlyItsOnceAsAJobAndFailsWithItsExit) {
  const auto figures_of = [](const std::string& command) {
    const json entry{{"command", command}, {"cron", "10s"}};
    return play({entry, entry}, kEndAt20).figures;
  };
  EXPECT_EQ(
      figures_of(
          "lockctl acquire --while-pid $$ a || exit; lockctl once --every 10s j -- sleep 1")["jobs_doubled"],
      0u);
  EXPECT_GT(figures_of("lockctl acquire --while-pid $$ a || exit; sleep 1; exit 1")["jobs_missed"], 0u);
}

TEST(Service, IsAwaitedUntilItHasComeToRest) {
  const auto two_of = [](const std::string& command, const std::string& timeline = "") {
    return verdict_of(play({line(command), line(command, "2s")},
                           timeline.empty() ? R"({"at": "5s", "do": "heal"})" : timeline));
  };
  EXPECT_EQ(two_of("lockctl acquire -t 1m a || exit; sleep infinity"), "overlap");
  EXPECT_EQ(
      two_of(
          "lockctl acquire -t 30s a || exit; sleep 40; lockctl release a; lockctl elect b -- sleep infinity"),
      "overlap");
  EXPECT_EQ(two_of("lockctl run --max-hold 1m a -- sleep 5 && lockctl run -s b -- sleep infinity"), "pass");
  EXPECT_EQ(two_of("lockctl acquire a || exit; sleep infinity"), "pass");
  EXPECT_EQ(
      two_of("lockctl acquire a || exit; sleep infinity",
             R"({"at": "4s", "do": "crash", "select": "client:1", "for": "1s"}, {"at": "6s", "do": "heal"})"),
      "stuck_command");
}

TEST(WrongClock, IsNamedByTheViolation) {
  const auto result =
      play({line("lockctl run -t 2s a -- sleep 20"), line("lockctl run a -- sleep 1", "2s")},
           R"({"at": "6s", "do": "partition", "shape": "isolate", "select": "client:1", "for": "20s"})",
           R"("clock": {"nodes": {"client:1": {"drift_ppm": -600000}}})");
  ASSERT_TRUE(result.violation);
  EXPECT_THAT(result.violation->lines, Contains(HasSubstr("the clock of client 1 is 600000 ppm slow")));
}

TEST(StuckCommand, NamesWhatItWaitsFor) {
  const auto behind = [](const std::string& options) {
    return play(
        {line("lockctl acquire " + options + " a || exit; sleep 20"), line("lockctl run a -- sleep 5", "5s")},
        R"({"at": "10s", "do": "crash", "select": "client:1"})");
  };
  const auto stuck = behind("--owner one");
  ASSERT_EQ(verdict_of(stuck), "stuck_command");
  EXPECT_THAT(stuck.violation->what, HasSubstr("client 2 can never finish: it has waited for a since 5."));
  EXPECT_THAT(stuck.violation->lines, Contains(HasSubstr("a is held by client 1, whose work ended at 10s")));
  EXPECT_EQ(verdict_of(behind("-t 5m")), "pass");
  EXPECT_EQ(verdict_of(behind("--max-hold 5m")), "pass");
}

TEST(StuckCommand, MayWaitForTheServersOrForADaemon) {
  const auto cut_off =
      play({line("lockctl flock /a sleep 1", "3s")}, R"({"at": "2s", "do": "crash", "select": "majority"})");
  ASSERT_EQ(verdict_of(cut_off), "stuck_command");
  EXPECT_THAT(cut_off.violation->lines, Contains(HasSubstr("majority")));
  const auto daemon = line("lockctl run a -- sleep infinity");
  EXPECT_EQ(verdict_of(play({daemon, line("lockctl run a -- true", "2s")}, kEndAt20)), "stuck_command");
  EXPECT_EQ(verdict_of(play({daemon, daemon}, kEndAt20)), "pass");
}

TEST(Convergence, FailsWithoutAMajority) {
  for (const std::string end : {"", R"(, "heal": "never")"}) {
    const auto result =
        play({{{"program", "locks"}}}, R"({"at": "2s", "do": "crash", "select": "majority")" + end + "}",
             R"("checks": [{"converge_within": "5s"}], "limits": {"sim": "10s"})");
    ASSERT_EQ(verdict_of(result), "converge_within");
    EXPECT_THAT(result.violation->what, HasSubstr("majority"));
  }
}

TEST(HarmlessRun, LetsItsLinesFinishBeyondItsLimit) {
  const auto result =
      play({line("lockctl run a -- sleep 45", "1s", {{"repeat", "5s"}, {"clients", 3}})}, "",
           R"("limits": {"sim": "1m"}, "expect": {"exit_codes": [0], "longest_wait": {"max": "2m"}})");
  EXPECT_EQ(verdict_of(result), "pass");
  EXPECT_EQ(exits(result, kScriptUnfinished), 0u);
}

TEST(HarmlessRun, ShowsTheTakeoverAfterALateCrash) {
  const auto within = [](const std::string& limit) {
    return play({line("lockctl run -n a -- sleep 2", "1s", {{"repeat", "100ms"}, {"clients", 2}})},
                R"({"at": "9500ms", "do": "crash", "select": "holder:a", "for": "1s"})",
                R"("limits": {"sim": "10s"}, "expect": {"longest_takeover": {"max": ")" + limit + "\"}}");
  };
  EXPECT_EQ(verdict_of(within("20s")), "pass");
  EXPECT_EQ(verdict_of(within("5s")), "expect");
}

TEST(CalmPeriod, HasNoNewFault) {
  const auto result = play({line("lockctl run a -- sleep 60")},
                           R"({"every": "4s", "do": "crash", "select": "leader", "for": "1s"})",
                           R"("limits": {"sim": "10s"})");
  EXPECT_EQ(result.coverage.at("server_crashes"), 2u);
  EXPECT_EQ(exits(result, "0"), 1u);
}

TEST(CalmPeriod, ShowsWhatALateFaultDoesToAService) {
  const auto result = play({line("lockctl elect a -- sleep infinity")},
                           R"({"at": "9s", "do": "partition", "shape": "isolate", "select": "client:1"})",
                           R"("limits": {"sim": "10s"})");
  EXPECT_EQ(result.figures.at("commands_killed"), 1u);
}

TEST(FinalRequests, GoThroughEveryRunningServerAndChangeNoFigure) {
  std::ostringstream trace;
  RunOptions options;
  options.trace = &trace;
  const auto result =
      play({line("lockctl run a -- sleep 2")}, R"({"at": "2s", "do": "crash", "select": "server:5"})",
           R"("cluster": {"servers": 5})", 1, options);
  EXPECT_EQ(result.figures.at("locks_granted"), 1u);
  EXPECT_THAT(trace.str(), HasSubstr("status_persisted raftsim/final/8"));
  EXPECT_THAT(trace.str(), testing::Not(HasSubstr("raftsim/final/9")));
}

TEST(FinalRequests, FailIfNoLeaderCanLast) {
  const auto result =
      play({{{"program", "idle"}}}, kEndAt20, R"("network": {"latency": {"uniform": ["100ms", "3s"]}})");
  EXPECT_EQ(verdict_of(result), "final_requests");
}

}  // namespace
}  // namespace sim::work
