// Finds the steps of a timeline and the entries of a workload that had no effect in a run.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/client/client_machine.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/faults/faults.hpp"

namespace sim {

// A step is named by its path and action, as in "timeline[3] (crash)".
struct StepReview {
  std::vector<std::string> idle;                 // The run had these steps.
  std::map<std::string, std::string> obstacles;  // why each of them had no effect
  std::vector<std::string> left_out;             // A swarm removed these steps.
  std::vector<std::string> unused_names;  // one sentence for each of both kinds that refers to an unused name
};

// `variant` is what the seed ran of `written`.
StepReview review_steps(const Scenario& written, const Scenario& variant, const Surroundings& clients,
                        const Faults& faults);

}  // namespace sim
