// Tests the checks during a run: replies that never come, and holds that only their clients know of.
#include <gtest/gtest.h>

#include "sim/world/world.hpp"

namespace sim {
namespace {

RunResult play(const std::string& rest) {
  const auto scenario = parse_scenario(R"({"raftsim": 1, "name": "x", )" + rest + "}", "s.json");
  EXPECT_TRUE(scenario.ok()) << scenario.error();
  return run_seed(scenario.value(), 1);
}

// No fault is active, but the latency exceeds the election timeout.
RunResult run_with_latency(const std::string& latency, const std::string& faults = "") {
  return play(
      R"("cluster": {"servers": 3, "clients": 2}, "network": {"latency": ")" + latency +
      R"("}, "workload": [{"program": "register"}], "timeline": [)" + faults +
      R"({"at": "30s", "do": "heal"}], "limits": {"sim": "40s"}, "checks": [{"converge_within": "10s"}])");
}

TEST(Progress, IsDemandedLongBeforeTheEnd) {
  const auto outcome = run_with_latency("400ms");
  ASSERT_TRUE(outcome.violation);
  EXPECT_EQ(outcome.violation->check, "progress") << outcome.violation->what;
  EXPECT_LT(outcome.simulated, std::chrono::seconds(20));
  EXPECT_FALSE(run_with_latency("1ms").violation);
}

TEST(Progress, IsNotDemandedWhereSomethingHappensAllTheTime) {
  const auto outcome =
      run_with_latency("400ms", R"({"every": "3s", "do": "reset_connections", "select": "client:1"}, )");
  EXPECT_FALSE(outcome.violation) << outcome.violation->what;
}

// The client is alone on its name, so no other client's reply can show that the hold has ended.
TEST(Holds, OfClientsMustExistOnTheServers) {
  const auto outcome = play(R"("cluster": {"servers": 3, "clients": 1},
    "clock": {"drift_ppm": 300000, "client_drift_ppm": -300000},
    "workload": [{"program": "locks", "keys": 1, "ttl": "1s", "hold": "3s"}], "timeline": [
    {"at": "2s", "do": "partition", "shape": "isolate", "select": "client:1", "for": "3s"},
    {"at": "6s", "do": "heal"}], "checks": [{"linearizable": "*"}])");
  ASSERT_TRUE(outcome.violation);
  EXPECT_EQ(outcome.violation->check, "linearizable");
  EXPECT_NE(outcome.violation->what.find("still relies on its hold with token"), std::string::npos)
      << outcome.violation->what;
}

// Clients keep working after the last fault, so they meet any damage that it has left.
TEST(Calm, KeepsClientsAtWork) {
  const auto played = [](const std::string& calm) {
    return play(R"("cluster": {"servers": 3, "clients": 2}, "workload": [{"program": "locks"}],
      "timeline": [{"at": "1s", "do": "heal"}], )" +
                calm + R"("checks": [{"linearizable": "*"}, {"converge_within": "10s"}])");
  };
  const auto with = played(R"("calm": "9s", )");
  const auto without = played("");
  EXPECT_FALSE(with.violation) << with.violation->what;
  EXPECT_GE(with.simulated, std::chrono::seconds(10));
  EXPECT_GT(with.operations, 4 * without.operations);
}

TEST(Operator, ChangesLimitsWhileClientsWork) {
  const auto outcome = play(R"("cluster": {"servers": 3, "clients": 2}, "workload": [{"program": "locks"}],
    "timeline": [{"every": "200ms", "do": "configure"}, {"at": "3s", "do": "heal"}],
    "checks": [{"linearizable": "*"}, {"converge_within": "10s"}])");
  EXPECT_FALSE(outcome.violation) << outcome.violation->what;
  EXPECT_GE(outcome.coverage.at("bounds_moved"), 5u);
}

TEST(Programs, ContradictOneAnother) {
  const auto asked = [](const std::string& program, const std::string& mix) {
    return play(R"("cluster": {"servers": 3, "clients": 2}, "workload": [{"program": ")" + program +
                R"(", "keys": 1, "mix": {)" + mix +
                R"(}}], "timeline": [{"at": "5s", "do": "heal"}], "checks": [{"linearizable": "*"}])")
        .history;
  };
  const std::string shared = R"("mode": "shared")";
  const auto agreed = asked("modes", R"("take": 1)");
  EXPECT_EQ(agreed.find(shared), std::string::npos);
  EXPECT_NE(agreed.find(R"("mode": "exclusive")"), std::string::npos);
  EXPECT_NE(asked("modes", R"("contradict": 1)").find(shared), std::string::npos);
  EXPECT_NE(asked("modes", R"("contradict": 1)").find(R"("mode": "exclusive")"), std::string::npos);
}

}  // namespace
}  // namespace sim
