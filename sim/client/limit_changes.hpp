// The limits of the cluster that the operator changes during a run.
#pragma once

#include "core/api/limits.hpp"
#include "core/api/refusal.hpp"
#include "sim/engine/random_streams.hpp"

namespace sim {

// Returns a limit with either its default or the tightest value that clients can work with.
lock::Setting random_limit(RandomStream& random);

// Returns true if the refusal says that the cluster is full.
bool is_at_limit(const lock::Refused& refused);
// Returns true if it also names a limit that was lowered. No run is large enough to reach a default.
bool names_lowered_limit(const lock::Refused& refused);

}  // namespace sim
