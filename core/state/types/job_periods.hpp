// Keeps the state of each recent period of a job in bounded space.
#pragma once

#include "core/api/jobs.hpp"
#include "core/state/types/clock_shift.hpp"
#include "core/state/types/record.hpp"

namespace lock {

// More periods than a claim can have, so that a caller that catches up drops none of its own.
inline constexpr std::size_t kPeriodEntriesMax = 128;
inline constexpr std::size_t kForgottenSpansMax = 4;

// Returns what the history of a job and its record say about the periods. Either may be null. This is the
// initial state for a job that last ran below level 4 or has no row.
JobPeriods initial_periods(const Job* job, const RecordState* record, const Tuning& tuning);

// Returns null if the period has no entry.
const PeriodEntry* find_period(const JobPeriods& periods, std::int64_t begins);
bool is_forgotten(const JobPeriods& periods, std::int64_t begins);

// Returns the entry of the period, and adds an open one if there is none. `latest` is as in Period.
PeriodEntry& edit_period(JobPeriods& periods, const PeriodSpan& span, std::int64_t latest);
// Removes the result of a period and its attempts.
void reopen(PeriodEntry& entry);

// The results that were recorded too early for periods up to `begins` do not count any more.
void reopen_early_periods(JobPeriods& periods, std::int64_t begins);
// The job trusts a new clock, by which exactly the periods that begin after `latest` ran too early.
void reassess_periods(JobPeriods& periods, const PeriodSpan& current, std::int64_t latest);

bool are_valid(const JobPeriods& periods);

// An upper bound of the encoded size of a span or an entry.
inline constexpr std::size_t kPeriodBytes = 40;
// Returns an upper bound of the encoded size of what the levels from 4 on have added to the job.
std::size_t bytes_of_details(const Job& job);

}  // namespace lock
