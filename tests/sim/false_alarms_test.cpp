// Scenarios in which the servers behave as documented get no violation, or are refused when they are read.
#include <gmock/gmock.h>
#include <sstream>
#include <string>

#include "scenario_text.hpp"
#include "sim/world/world.hpp"

namespace sim::false_alarms {
namespace {

auto parsed(const std::string& cluster, const std::string& program, const std::string& steps) {
  return parse_scenario(R"({"raftsim": 1, "name": "x", "cluster": {)" + cluster +
                            R"(}, "disk": {"budget": "none"}, "workload": [{)" + program +
                            R"(}], "timeline": [)" + steps +
                            R"(], "checks": ["raft_invariants", {"converge_within": "25s"}]})",
                        "x.json");
}

// Returns the first violation of ten seeds.
std::string violation_of(const std::string& cluster, const std::string& program, const std::string& steps) {
  const auto scenario = parsed(cluster, program, steps);
  if (!scenario.ok()) return scenario.error();
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    if (const auto run = run_seed(scenario.value(), seed); run.violation) return run.violation->what;
  }
  return "";
}

constexpr const char* kLocks = R"("program": "locks")";
constexpr const char* kClonable = R"("servers": 1, "joiners": 1)";

TEST(NoFalseAlarm, ForAClientThatSleepsBeyondTheTimeline) {
  for (const char* program :
       {R"("program": "scheduled", "schedule": "1m")", R"("program": "locks", "pause": "40s")",
        R"("program": "locks", "begin": "50s")", R"("program": "redis", "pause": "40s")",
        R"("program": "http", "pause": "40s")", R"("program": "general", "pause": "40s")"})
    EXPECT_EQ(violation_of("", program, R"({"at": "3s", "do": "heal"})"), "") << program;
}

TEST(NoFalseAlarm, ForADiskThatFillsWhileNothingIsWritten) {
  const auto scenario = parse_scenario(R"({"raftsim": 1, "name": "x",
    "workload": [{"program": "locks", "ttl": "30s", "hold": "30s"}],
    "timeline": [{"at": "3s", "do": "disk", "how": "full", "select": "one", "for": "20s"},
                 {"at": "40s", "do": "heal"}]})",
                                       "x.json");
  const auto run = run_seed(scenario.value(), 1);
  EXPECT_EQ(run.violation ? run.violation->what : "", "");
}

// In this seed a request waits for an election and for moves, and two groups take turns on a slow disk.
TEST(NoFalseAlarm, ForGroupsThatShareASlowDisk) {
  auto scenario = standing("slow-disks");
  scenario.with_option = {"groups"};
  const auto run = run_seed(scenario, 262);
  EXPECT_EQ(run.violation ? run.violation->what : "", "");
}

// In this seed a client releases a hold in which its own entry is pinned, so another client's entry ends.
TEST(NoFalseAlarm, ForAReleaseThatPassesOverAPinnedEntry) {
  const auto run = run_seed(standing("general"), 88);
  EXPECT_EQ(run.violation ? run.violation->what : "", "");
}

// In this seed the leader loses its disk when all logs have the end of a promotion, but before its commit.
TEST(NoFalseAlarm, ForADiskThatIsLostAtTheEndOfAJointChange) {
  const auto run = run_seed(standing("foreign-address"), 20270118);
  EXPECT_EQ(run.violation ? run.violation->what : "", "");
  EXPECT_FALSE(run.coverage.contains("safe_stops"));
}

// In these seeds a caller gets the result of a lost job whose record is gone, which counts as truncated.
TEST(NoFalseAlarm, ForALostJobWithoutARecord) {
  for (const std::uint64_t seed : {6U, 89U}) {
    const auto run = run_seed(standing("general"), seed);
    EXPECT_EQ(run.violation ? run.violation->what : "", "") << seed;
  }
}

// Each such request would multiply the time of the search, and could excuse a wrong grant.
TEST(History, OmitsARequestWhoseClientCrashedBeforeItHadASession) {
  const auto scenario = parsed(
      "", kLocks, R"({"at": "0s", "do": "crash", "select": ["server:1", "server:2", "server:3"], "for": "2s"},
      {"at": "1s", "do": "crash", "select": ["client:1", "client:2"], "for": "10ms"}, {"at": "4s", "do": "heal"})");
  ASSERT_TRUE(scenario.ok()) << scenario.error();
  std::istringstream history(run_seed(scenario.value(), 1).history);
  int requests = 0;
  for (std::string line; std::getline(history, line);) {
    if (line.find(R"("op": "acquire")") == std::string::npos) continue;
    ++requests;
    EXPECT_THAT(line, testing::AnyOf(testing::HasSubstr(R"("session")"), testing::HasSubstr(R"("ret")")));
  }
  EXPECT_GT(requests, 0);
}

TEST(NoFalseAlarm, ForTheGracePeriodOfASecondRestore) {
  EXPECT_EQ(violation_of("", kLocks, R"({"at": "500ms", "do": "backup"}, {"at": "1s", "do": "restore"},
      {"at": "2s", "do": "end_grace"}, {"at": "4s", "do": "restore"}, {"at": "6s", "do": "heal"})"),
            "");
}

TEST(NoFalseAlarm, ForARestoreOnMachinesWithAnOlderVersion) {
  EXPECT_EQ(violation_of(R"("program": 6)", kLocks,
                         R"({"at": "1500ms", "do": "backup"}, {"at": "2999ms", "do": "restore"},
      {"at": "3s", "do": "heal"})"),
            "");
}

TEST(NoFalseAlarm, ForTheLossOfTheOnlyDiskAfterARestore) {
  EXPECT_EQ(violation_of(R"("safe_start": true)", kLocks,
                         R"({"at": "1500ms", "do": "backup"}, {"at": "2s", "do": "restore"},
      {"at": "2001ms", "do": "wipe", "select": "server:1", "for": "10ms"}, {"at": "3s", "do": "heal"})"),
            "");
}

TEST(NoFalseAlarm, WhileAServerStillRemembersItsClone) {
  EXPECT_EQ(violation_of(kClonable, kLocks,
                         R"({"at": "1s", "do": "mistake", "how": "clone", "select": "leader", "for": "12s"},
      {"at": "8s", "do": "restart", "rolling": true}, {"at": "14s", "do": "heal"})"),
            "");
}

TEST(NoFalseAlarm, ForAnOldCopyThatIsPaused) {
  EXPECT_EQ(
      violation_of(R"("safe_start": true)", kLocks,
                   R"({"every": "1s", "do": "mistake", "how": "old_copy", "select": "one", "for": "700ms"},
      {"when": {"event": "old_copy_found", "every": 1}, "do": "pause", "select": "event.node", "for": "2s"},
      {"at": "8s", "do": "heal"})"),
      "");
}

TEST(NoFalseAlarm, ForAMistakeThatClientsCannotNotice) {
  const std::string foreign =
      R"({"at": "1s", "do": "mistake", "how": "foreign", "select": "one", "for": "1s"})";
  const std::string heal = R"(, {"at": "3s", "do": "heal"})";
  EXPECT_THAT(violation_of(R"("safe_start": true)", R"("program": "http")", foreign + heal),
              testing::HasSubstr("cannot be combined with the programs"));
  EXPECT_THAT(violation_of(R"("safe_start": true, "servers": 1)", kLocks, foreign + heal),
              testing::HasSubstr("requires at least three servers"));
}

}  // namespace
}  // namespace sim::false_alarms
