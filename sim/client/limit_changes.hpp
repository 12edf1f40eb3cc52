// The bounds of a cluster that an operator moves while a story runs.
#pragma once

#include "core/api/limits.hpp"
#include "sim/engine/random_streams.hpp"

namespace sim {

// As tight as clients can just work with, or as it was.
lock::Setting any_bound(RandomStream& random);

}  // namespace sim
