// What each switch adds to the text of a scenario, and the scenarios that it cannot apply to.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "core/base/random.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// The text of a scenario while switches are applied to it.
struct SwitchedText {
  nlohmann::ordered_json& doc;
  const Scenario& original;
  base::Random random;                     // of the current switch
  std::vector<std::string> added_by = {};  // the switch of each step of the timeline, or ""
};

// The obstacle of a switch whose feature is part of the scenario itself.
inline constexpr const char kScenarioHasIt[] = "the scenario already has it";

// The switch that invents a timeline. It does not know which of its steps can have an effect.
inline constexpr const char kChaos[] = "chaos";

struct Switch {
  const char* name;
  std::uint32_t ppm;  // the probability that a swarm draws it
  // Returns why the switch cannot apply, or null.
  const char* (*obstacle)(const Scenario& scenario);
  void (*apply)(SwitchedText& text);
};

// Returns true if a caller of a scheduled job may be further ahead than the servers tolerate.
bool has_fast_wall_clock(const Scenario& scenario);

// Returns all switches in the order in which they are applied.
std::span<const Switch> all_switches();

// Returns an `expect` that allows overlapping work, and limits nothing.
nlohmann::ordered_json any_overlaps();

}  // namespace sim
