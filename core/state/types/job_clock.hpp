// Decides whose wall clock a job trusts. Two calls cannot tell a fast clock from a slow one, yet a result
// that a fast clock recorded must not count, and a slow clock must not run anything again. The servers' date
// is not used. The job compares each caller with its earlier callers instead, with the log clock as a
// stopwatch.
//
// A caller is trusted if its clock has the offset of the job's clock, within half a period or one minute.
// That clock is authoritative once it has kept its offset from one period to the next, until it has not
// called for three periods. Otherwise the log clock may have lost time, as it does while the cluster is down.
// So a caller is then also trusted if its period is the next one, or if it is the second in a row with a new
// period.
//
// Trusting a fast clock only makes periods run early, but trusting a slow one repeats them. So the job
// changes more readily to a clock that is ahead: if more of the last five machines have it, or if it has
// returned from an absence. An authoritative clock gives way to one that is behind only if both apply.
//
// If a slow machine has lost as much time in an outage as the log clock, the right machines seem to have
// jumped ahead. So the job follows a trusted machine that moves ahead, unless more machines have kept the
// job's clock, or no other machine calls. `former` lets the job return once that machine is corrected.
#pragma once

#include <string_view>

#include "core/api/jobs.hpp"
#include "core/state/types/clock_shift.hpp"

namespace lock {

inline constexpr std::size_t kClockWitnessesMax = 5;

struct ClockReading {
  const Period& period;  // the current one by this clock
  std::int64_t wall;
  LogTime stamp;
  std::string_view who;
  std::uint64_t tenure;  // See PeriodClaim.
};

// Updates the job's clock, and reopens the periods that ran too early once they have begun by it. Requires
// `job.periods`.
void observe_clock(Job& job, const ClockReading& reading);

// Returns whether the period is still far ahead by the job's clock.
bool is_early(const Job& job, const PeriodSpan& period, LogTime now);
// Returns whether it is, no outage can have stopped the log clock since that clock was heard, and one of the
// machines that have called last still has it.
bool has_not_begun(const Job& job, const PeriodSpan& period, LogTime now, std::uint64_t tenure);
// Returns whether the period is certainly over by the job's clock.
bool is_past(const Job& job, const PeriodSpan& period, LogTime now);

void shift_times(Job& job, const ClockShift& shift);

}  // namespace lock
