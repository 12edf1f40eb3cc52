#include "sim/real/saved_faults.hpp"

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

namespace real::saved_faults {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;

std::string saved() {
  const auto scenario = sim::parse_scenario(R"({"raftsim": 1, "name": "x", "timeline": [
      {"every": "1s", "do": "crash", "select": "any", "for": {"uniform": ["1s", "9s"]}},
      {"when": {"event": "lock_granted"}, "do": "pause", "select": "event.client", "for": "4s"},
      {"at": "9s", "do": "crash", "select": "all"}, {"at": "20s", "do": "heal"}]})",
                                            "s.json");
  const AppliedFaults applied{{{0, 1s, {0}, {}, 3s},
                               {0, 2s, {1}, {}, 4s},
                               {0, 3s, {3}, {}, 5s},
                               {0, 4s, {4}, {}, 6s},
                               {1, 5s, {3}, {}, {}}},
                              {0, 0, 0, 0, 0}};
  return scenario_of(scenario.value(), 7, applied,
                     {{.names = {"a"}, .token = lock::Token(1), .place = 4, .started = 3s, .ended = 5s}});
}

TEST(SavedFaults, HaveTheirTimesAndTheirMachinesOrRoles) {
  const auto text = saved();
  EXPECT_EQ(sim::parse_scenario(text, "s.json").value().seeds, std::vector<std::uint64_t>{7});
  EXPECT_EQ(json::parse(text)["timeline"], json::parse(R"([
      {"at": "1s", "do": "crash", "select": "leader", "for": "2s"},
      {"at": "2s", "do": "crash", "select": "server:2", "for": "2s"},
      {"at": "3s", "do": "crash", "select": "client:1", "for": "2s"},
      {"at": "4s", "do": "crash", "select": "holder:a", "for": "2s"},
      {"when": {"event": "lock_granted"}, "do": "pause", "select": "event.client", "for": "4s"},
      {"at": "20s", "do": "heal"}])"));
}

TEST(SavedFaults, AreReducedToValidScenariosWithTheSmallestFirst) {
  std::vector<std::size_t> counts;
  for (const auto& fewer : with_fewer_faults(saved())) {
    EXPECT_TRUE(sim::parse_scenario(fewer, "s.json").ok()) << fewer;
    counts.push_back(count_faults(fewer));
  }
  EXPECT_EQ(counts.at(0), 0u);
  EXPECT_EQ(counts.at(1), 1u);
  EXPECT_EQ(counts.back(), 4u);
  EXPECT_EQ(json::parse(with_shorter_faults(saved()).at(0))["timeline"][0]["for"], "500ms");
}

}  // namespace
}  // namespace real::saved_faults
