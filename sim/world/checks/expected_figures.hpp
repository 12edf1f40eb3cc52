// Measures what the clients of a simulated or real run have experienced, and compares it with `expect`.
#pragma once

#include <string>
#include <vector>

#include "sim/client/client_machine.hpp"
#include "sim/world/cluster/run_context.hpp"
#include "sim/world/faults/faults.hpp"

namespace sim {

// Makes `lock_granted` fire for a command line when its work starts, which a real process can show too.
void observe_clients(RunContext& run, Surroundings& clients);

// Requires that the run has ended.
Measured measure_clients(const RunContext& run, const Surroundings& clients);

// Says who worked when, and what has caused the overlap.
Violation overlap_violation(const WorkOverlap& overlap, const Scenario& scenario);
// Fails the run if work has overlapped under an exclusive lock or a full semaphore, unless `expect` limits
// that itself.
void check_overlaps(RunContext& run, const Surroundings& clients);
// Fails the run for a missed limit. A figure that the run's end has cut off is a lower bound, and makes the
// run inconclusive unless it already decides its limit.
void check_expected(RunContext& run, const Measured& measured);
// Describes the limits on values that the run did not measure.
std::vector<std::string> unmeasured_limits(const Scenario& scenario, const Measured& measured);

}  // namespace sim
