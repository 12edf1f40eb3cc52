// The limits of the cluster that the operator changes during a run.
#pragma once

#include "core/api/limits.hpp"
#include "sim/engine/random_streams.hpp"

namespace sim {

// Returns a limit with either its default or the tightest value that clients can work with.
lock::Setting random_limit(RandomStream& random);

}  // namespace sim
