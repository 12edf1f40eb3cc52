// Swarm testing (Groce, Zhang, Eide, Chen, Regehr, "Swarm testing", ISSTA 2012): a run with half of the
// faults reaches states that a run with all of them drowns.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace sim {

// Pure: what this seed plays of a scenario that is marked for a swarm; another scenario is answered as it is.
// `swarm`: each step of the timeline but its heals, each rate of the network, the slow disk and the drifting
// clocks stay or go, by halves; nothing is required. `swarm` and `swarm_tuning`: see draw_tunings().
// A scenario with a schedule of its own keeps its faults.
// The switches of the seed (switches.hpp) are applied first, and their steps always stay.
Scenario swarmed(Scenario scenario, std::uint64_t seed);

// Which steps of the timeline this seed plays where the scenario says how many: from one on, heals always.
std::vector<std::size_t> played_steps(const Scenario& scenario, std::uint64_t seed);

}  // namespace sim
