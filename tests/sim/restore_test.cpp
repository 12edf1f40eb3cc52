// Tests clusters that replace one another, and clusters that exist side by side.
#include <gtest/gtest.h>

#include "sim/world/checks/token_history.hpp"
#include "sim/world/world.hpp"

namespace sim {
namespace {

RunResult run_timeline(const std::string& timeline, const std::string& joiners = "0") {
  const auto scenario = parse_scenario(
      R"({"raftsim": 1, "name": "x", "cluster": {"servers": 3, "clients": 3, "joiners": )" + joiners +
          R"(, "tuning": {"piece_bytes": 512}},
          "workload": [{"program": "locks", "keys": 1, "ttl": "1s"}],
          "checks": ["raft_invariants", {"linearizable": "*"}, {"converge_within": "20s"}], "timeline": [)" +
          timeline + R"(, {"at": "8s", "do": "heal"}], "limits": {"sim": "50s"}})",
      "s.json");
  EXPECT_TRUE(scenario.ok()) << scenario.error();
  return run_seed(scenario.value(), 1);
}

std::uint64_t count_of(const RunResult& run, const std::string& counter) {
  const auto at = run.coverage.find(counter);
  return at == run.coverage.end() ? 0 : at->second;
}

TEST(TokenHistory, RefusesATokenThatAFormerClusterMayHaveIssued) {
  TokenHistory tokens;
  EXPECT_TRUE(tokens.accept(lock::Token(4)));
  EXPECT_TRUE(tokens.accept(lock::Token(7)));
  tokens.on_new_cluster(lock::Token(5));
  EXPECT_TRUE(tokens.accept(lock::Token(4)));  // replayed from the log
  EXPECT_FALSE(tokens.accept(lock::Token(6)));
  EXPECT_FALSE(tokens.accept(lock::Token(7)));
  EXPECT_TRUE(tokens.accept(lock::Token(8)));
}

TEST(Restore, MakesAnotherClusterOfTheNewestBackup) {
  const auto run = run_timeline(
      R"({"at": "3s", "do": "backup"}, {"at": "4s", "do": "restore"}, {"at": "6s", "do": "restore"})");
  EXPECT_FALSE(run.violation) << run.violation->what;
  EXPECT_EQ(count_of(run, "backups"), 1u);
  EXPECT_EQ(count_of(run, "restores"), 2u);
  EXPECT_EQ(count_of(run, "restores_again"), 1u);
  EXPECT_TRUE(run.idle.empty());
}

TEST(Restore, NeedsABackup) {
  const auto run = run_timeline(R"({"at": "3s", "do": "restore"})");
  EXPECT_FALSE(run.violation);
  EXPECT_EQ(count_of(run, "restores"), 0u);
  EXPECT_EQ(run.idle.size(), 1u);
}

TEST(Bootstrap, OfAServerAloneGetsNoClients) {
  const auto run = run_timeline(
      R"({"at": "2s", "do": "bootstrap", "for": "4s"},
         {"every": "200ms", "do": "crash", "select": "client:any", "for": "10ms"})",
      "1");
  EXPECT_FALSE(run.violation) << run.violation->what;
  EXPECT_EQ(count_of(run, "strays"), 1u);
  EXPECT_GT(count_of(run, "strays_refused"), 0u);
  EXPECT_EQ(count_of(run, "grants_by_strays"), 0u);
}

}  // namespace
}  // namespace sim
