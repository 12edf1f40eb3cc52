// Invents the faults of a real run from its seed, for the switch `chaos`. Unlike the simulator's, they are
// all possible with real processes, and they follow each other closely, because a program may end at any
// time.
#pragma once

#include <cstdint>

#include "core/base/result.hpp"
#include "sim/scenario/scenario.hpp"

namespace real {

// Returns the scenario with these faults in place of its own. It keeps the operator's steps.
base::Result<sim::Scenario> with_invented_faults(const sim::Scenario& scenario, std::uint64_t seed,
                                                 bool pauses_clients);

}  // namespace real
