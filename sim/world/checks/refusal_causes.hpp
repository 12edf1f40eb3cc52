// What must have happened in a run before a server may refuse a request. The models of the other checks
// accept any refusal as a request without effect, and a refusal excuses the harm that follows from it.
#pragma once

#include <functional>

#include "sim/world/cluster/deployment.hpp"

namespace sim {

// Returns what speaks against the refusal, as in "no disk has been full", or null if it may have a cause.
// `has_recovered` returns true if the cluster has been undisturbed for long enough to get over any fault.
const char* missing_cause(const lock::Refused& refused, Place client, const RunContext& run,
                          const Deployment& deployment, const std::function<bool()>& has_recovered);

}  // namespace sim
