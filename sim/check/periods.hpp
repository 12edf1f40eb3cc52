// Checks the periods of scheduled jobs from the history of their callers. It applies to requests with a
// claim.
#pragma once

#include <optional>
#include <string>

#include "sim/check/counterexample.hpp"

namespace check {

// * A period that has a result does not run again, except as a rerun, after its record was cleared, or if it
//   may have run long before it began.
// * A result that a caller receives is that of a run of its period, and of its input while the
//   period's record exists.
std::optional<NotLinearizable> check_all_periods(const History& history);

// Checks one job with the true wall time at the history's time 0, which shows two more properties:
//
// * A caller that catches up runs a period, or gets its result, only if every earlier one that has
//   begun may have a result.
// * A caller whose clock is right does not get a result that was recorded long before the period began.
//
// Requires that no client clears the job's record, removes the job or changes its schedule, and that the job
// has no reason to trust a wrong clock.
std::optional<NotLinearizable> check_periods(const History& history, const std::string& name,
                                             std::int64_t epoch_ms);

}  // namespace check
