// A violation must be reported and drawn with the names of the scenario's clients, at the time when it
// happened.
#include <algorithm>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>

#include "sim/world/world.hpp"

namespace sim::told_violation {
namespace {

// The clients' clocks are far slower than allowed, and replies get lost.
const char* const kSlowClients = R"({"raftsim": 1, "name": "planted", "cluster": {"servers": 3, "clients": 6},
 "clock": {"drift_ppm": 300000, "client_drift_ppm": -300000},
 "workload": [{"program": "locks", "keys": 2, "ttl": "1s", "hold": {"uniform": ["10ms", "2s"]}}],
 "timeline": [{"random": {"rate": "20/m"}, "do": "crash", "select": "one", "for": {"uniform": ["100ms", "2s"]}},
   {"random": {"rate": "20/m"}, "do": "pause", "select": "client:any", "for": "3s"}, {"at": "20s", "do": "heal"}],
 "checks": ["raft_invariants", {"linearizable": "*"}, {"converge_within": "15s"}], "limits": {"sim": "60s"}})";

// Returns the seeds in which a reply contradicts others.
std::vector<std::uint64_t> failing(const Scenario& scenario) {
  std::vector<std::uint64_t> seeds;
  for (std::uint64_t seed = 1; seed < 60 && seeds.size() < 8; ++seed) {
    const auto outcome = run_seed(scenario, seed);
    if (outcome.violation && outcome.violation->what.find("\" at ") != std::string::npos)
      seeds.push_back(seed);
  }
  return seeds;
}

TEST(Violation, SpeaksOfTheClientsOfTheScenario) {
  const auto scenario = parse_scenario(kSlowClients, "planted").value();
  const auto seeds = failing(scenario);
  ASSERT_FALSE(seeds.empty());
  for (const auto seed : seeds) {
    const auto violation = *run_seed(scenario, seed).violation;
    EXPECT_TRUE(std::regex_search(violation.what, std::regex("\" at [0-9]+\\.[0-9]{6}s"))) << violation.what;
    EXPECT_FALSE(std::regex_search(violation.what, std::regex("\" at [0-9]+([^.0-9]|$)"))) << violation.what;
    auto lines = violation.lines;
    lines.push_back(violation.what);
    for (const auto& line : lines) {
      const std::regex client("client ([0-9]+)");
      for (std::sregex_iterator at(line.begin(), line.end(), client), end; at != end; ++at)
        EXPECT_LE(std::stoul((*at)[1]), 6u) << line;
    }
  }
}

TEST(Violation, IsMarkedWhereItHappened) {
  const auto scenario = parse_scenario(kSlowClients, "planted").value();
  const auto seeds = failing(scenario);
  ASSERT_FALSE(seeds.empty());
  std::ostringstream drawing;
  RunOptions options;
  options.perfetto = &drawing;
  const auto outcome = run_seed(scenario, seeds.front(), options);
  std::vector<nlohmann::json> marks;
  const auto drawn = nlohmann::json::parse(drawing.str());
  for (const auto& event : drawn.at("traceEvents")) {
    if (event.at("ph") == "i") marks.push_back(event);
  }
  ASSERT_EQ(marks.size(), 2u) << "across all rows, and at the client";
  EXPECT_GT(marks[1].at("pid").get<std::uint32_t>(), scenario.machines());
  const auto at = std::to_string(static_cast<std::int64_t>(marks[0].at("ts").get<double>()));
  const auto told = outcome.violation->what.substr(outcome.violation->what.find("\" at ") + 5);
  EXPECT_EQ(at, std::regex_replace(told.substr(0, told.find('s')), std::regex("\\.|^0\\."), ""));
}

}  // namespace
}  // namespace sim::told_violation
