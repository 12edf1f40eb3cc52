// Finds the steps of a timeline that had no effect in a run.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/client/client_machine.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// A step is named by its path and action, as in "timeline[3] (crash)".
struct StepReview {
  std::vector<std::string> idle;          // The run had these steps.
  std::vector<std::string> left_out;      // A swarm removed these steps.
  std::vector<std::string> unused_names;  // one sentence for each of both kinds that refers to an unused name
};

// `variant` is what the seed ran of `written`, and `idle` indexes its timeline.
StepReview review_steps(const Scenario& written, const Scenario& variant,
                        const std::vector<std::size_t>& idle, const Surroundings& clients);

}  // namespace sim
