// Invents command lines from a seed, for the switch `chaos`.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "core/base/random.hpp"

namespace sim {

// Returns an entry of `workload` without its `clients`. All such entries compete for one lock or one job,
// whose names no program uses. Each call ends within seconds once it has its lock.
nlohmann::ordered_json invent_command(base::Random& random);

}  // namespace sim
