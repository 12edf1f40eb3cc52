// Provides scenarios for tests: those of the repository by name, and minimal texts.
#pragma once

#include <string>

#include "sim/scenario/scenario.hpp"

namespace sim {

inline Scenario standing(const std::string& name) {
  return read_scenario(std::string(LOCKD_SOURCE_DIR) + "/scenarios/" + name + ".json").value();
}
// Returns a complete scenario with `more` appended, which must begin with a comma.
inline std::string scenario_with(const std::string& more) {
  return R"({"raftsim": 1, "name": "x", "workload": [{"program": "locks"}], "checks": [])" + more + "}";
}
inline std::string scenario_error(const std::string& text) {
  const auto scenario = parse_scenario(text, "s.json");
  return scenario.ok() ? "none" : scenario.error();
}

}  // namespace sim
