// Checks the periods of one scheduled job from the history of its callers. It applies to requests with a
// claim.
//
// * A period that has a result does not run again, except as a rerun, or if it ran long before it began.
// * A caller that catches up runs a period, or gets its result, only if every earlier one may have a result.
// * A caller whose clock is right does not get a result that was recorded long before the period began.
#pragma once

#include <optional>
#include <string>

#include "sim/check/counterexample.hpp"

namespace check {

// `epoch_ms` is the true wall time at the history's time 0. Requires that nobody clears the job's record,
// removes the job or changes its schedule, and that the job has no reason to trust a wrong clock.
std::optional<NotLinearizable> check_periods(const History& history, const std::string& name,
                                             std::int64_t epoch_ms);

}  // namespace check
