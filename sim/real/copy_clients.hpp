// Decides which clients of a scenario run the copies of the user's program.
#pragma once

#include <cstdint>
#include <vector>

#include "core/base/result.hpp"
#include "sim/scenario/scenario.hpp"

namespace real {

// If the scenario has no workload, returns it with one client for each copy, and otherwise unchanged.
base::Result<sim::Scenario> sized_for_copies(sim::Scenario scenario, std::uint32_t copies);
// Leaves exactly `copies` external clients. They are those of the file, then idle ones, and then new ones.
sim::Scenario with_copies(sim::Scenario scenario, std::uint32_t copies);

std::vector<sim::Place> copy_places(const sim::Scenario& scenario);
// Returns true if there is an external client, and no other one does anything.
bool has_only_copies(const sim::Scenario& scenario);

}  // namespace real
