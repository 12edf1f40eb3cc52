#include "core/state/types/job_clock.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

#include "core/state/types/hasher.hpp"
#include "core/state/types/job_periods.hpp"

namespace lock {
namespace {

// A request that is delayed on its way looks like a slow clock, so smaller differences are ignored.
constexpr std::int64_t kClockToleranceMinMs = 60'000;
// A steady clock stays authoritative for this many periods without a caller.
constexpr std::int64_t kSteadyPeriods = 3;

std::int64_t length_of(const PeriodSpan& period) {
  return limited_time(period.ends) - limited_time(period.begins);
}

std::int64_t tolerance_of(const PeriodSpan& period) {
  return std::max(length_of(period) / 2, kClockToleranceMinMs);
}

std::int64_t offset_of(std::int64_t wall, LogTime stamp) {
  return limited_time(limited_time(wall) - static_cast<std::int64_t>(stamp.ms));
}

bool is_authoritative(const JobClock& clock, LogTime now) {
  return clock.is_steady &&
         time_between(clock.heard, now).count() <= kSteadyPeriods * length_of(clock.period);
}

bool is_unknown(const JobPeriods& periods, std::int64_t begins) {
  return find_period(periods, begins) == nullptr && !is_forgotten(periods, begins);
}

// A description begins with the machine's name and a colon.
std::uint64_t machine_of(std::string_view who) {
  Hasher machine(base::kLevelFourth);
  machine(who.substr(0, who.find(':')));
  return machine.value();
}

// Returns the offset of the machine's previous call, if it was a witness.
std::optional<std::int64_t> add_witness(JobClock& clock, std::string_view who, std::int64_t offset) {
  const auto machine = machine_of(who);
  const auto known = std::ranges::find(clock.witnesses, machine, &JobClock::Witness::machine);
  const auto previous = known != clock.witnesses.end() ? std::optional(known->offset) : std::nullopt;
  if (previous) clock.witnesses.erase(known);
  if (clock.witnesses.size() >= kClockWitnessesMax) clock.witnesses.erase(clock.witnesses.begin());
  clock.witnesses.push_back({machine, offset});
  return previous;
}

bool is_near(std::int64_t offset, std::int64_t other, std::int64_t tolerance) {
  return std::abs(limited_time(offset) - limited_time(other)) <= tolerance;
}

std::ptrdiff_t votes_for(const JobClock& clock, std::int64_t offset, std::int64_t tolerance) {
  return std::ranges::count_if(
      clock.witnesses, [&](const JobClock::Witness& one) { return is_near(one.offset, offset, tolerance); });
}

// What one call says about its caller's clock.
struct CallerClock {
  PeriodSpan period;
  std::int64_t offset;
  std::int64_t latest;  // By this clock, a period that begins later cannot have run in time.
  LogTime stamp;
  std::uint64_t tenure;
};

// Returns whether the period's last run began early by the caller's clock. The lead of a machine that has not
// called since an outage is underestimated, so a period is not repeated in doubt. But if a machine was ahead,
// and is behind a clock that `has_jumped`, that jump was an outage.
bool has_run_early(const Job& job, const PeriodEntry& entry, const CallerClock& caller, bool has_jumped) {
  const auto run =
      std::ranges::find(job.runs.rbegin(), job.runs.rend(), entry.begins, &JobRun::period_begins);
  if (run == job.runs.rend()) return false;
  const auto& witnesses = job.clock->witnesses;
  const auto runner = std::ranges::find(witnesses, machine_of(run->who), &JobClock::Witness::machine);
  if (runner == witnesses.end()) return false;
  const auto lead = limited_time(limited_time(runner->offset) - caller.offset);
  const auto began = limited_time(limited_time(run->started) - lead);
  const auto tolerance = tolerance_of(caller.period);
  return limited_time(entry.begins) - began > tolerance || (has_jumped && lead < -tolerance / 3);
}

// After an outage the right clocks seem to have jumped ahead, which does not excuse the runs of a fast one.
void reassess(Job& job, const CallerClock& caller, bool has_jumped = false) {
  std::vector<std::size_t> still_early;
  auto& entries = job.periods->entries;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (entries[i].is_early && has_run_early(job, entries[i], caller, has_jumped)) still_early.push_back(i);
  }
  reassess_periods(*job.periods, caller.period, caller.latest);
  for (const auto i : still_early) entries[i].is_early = true;
}

// A result counts as early only against a clock that is behind the one that recorded it. Otherwise the same
// clock has returned, and only the log clock has lost time.
void trust(Job& job, const CallerClock& caller) {
  JobClock& clock = *job.clock;
  JobPeriods& periods = *job.periods;
  if (clock.ahead && caller.offset >= limited_time(*clock.ahead) - kClockToleranceMinMs)
    reassess(job, caller);
  clock.ahead.reset();
  clock.period = caller.period;
  clock.heard = caller.stamp;
  clock.tenure = caller.tenure;
  if (is_unknown(periods, caller.period.begins))
    periods.since = std::min(periods.since, caller.period.begins);
  reopen_early_periods(periods, caller.period.begins);
}

// The offset falls only as fast as clocks drift. Otherwise a slow clock that is within the tolerance of a
// long period would make the right ones look fast in a short period.
void confirm(Job& job, const CallerClock& caller) {
  JobClock& clock = *job.clock;
  if (caller.period.ends <= clock.period.begins) return;
  const std::int64_t drift = time_between(clock.heard, caller.stamp).count() / 1'000;
  clock.offset = std::max(caller.offset, limited_time(clock.offset) - drift);
  if (caller.period.begins > clock.period.begins) {
    clock.is_contested = !clock.is_steady && clock.rival >= caller.period.begins;
    clock.is_steady = true;
  }
  if (clock.is_steady && !clock.is_contested) clock.rival.reset();
  trust(job, caller);
}

void replace(Job& job, const CallerClock& caller, bool is_former) {
  JobClock& clock = *job.clock;
  if (is_former) {
    clock.former.reset();
  } else if (clock.is_steady && !is_authoritative(clock, caller.stamp)) {
    clock.former = clock.offset;
  }
  clock.offset = caller.offset;
  clock.is_steady = is_former;
  clock.is_contested = false;
  clock.rival.reset();
  trust(job, caller);
}

// The job's clock has moved ahead with this caller, so it stays steady.
void advance(Job& job, const CallerClock& caller) {
  JobClock& clock = *job.clock;
  clock.former = std::exchange(clock.offset, caller.offset);
  reassess(job, caller, true);
  clock.ahead.reset();
  confirm(job, caller);
}

}  // namespace

void observe_clock(Job& job, const ClockReading& reading) {
  const PeriodSpan period = span_of(reading.period);
  const std::int64_t offset = offset_of(reading.wall, reading.stamp);
  const std::int64_t tolerance = tolerance_of(period);
  const CallerClock caller{period, offset,
                           std::max(limited_time(reading.wall) + tolerance, reading.period.latest),
                           reading.stamp, reading.tenure};
  const auto has_offset = [&](std::int64_t other) { return is_near(offset, other, tolerance); };
  if (!job.clock) {
    job.clock = JobClock{period, offset, reading.stamp};
    reassess_periods(*job.periods, period, caller.latest);
  }
  JobClock& clock = *job.clock;
  const auto previous = add_witness(clock, reading.who, offset);
  if (has_offset(clock.offset)) return confirm(job, caller);

  const bool is_ahead = offset > clock.offset, is_former = clock.former && has_offset(*clock.former);
  const auto votes = votes_for(clock, offset, tolerance);
  const auto lead = votes - votes_for(clock, clock.offset, tolerance);
  const bool was_trusted = previous && is_near(*previous, clock.offset, tolerance);
  if (is_ahead && was_trusted && lead >= 0 && clock.witnesses.size() > 1) return advance(job, caller);
  const bool may_change =
      !is_authoritative(clock, reading.stamp) || (clock.is_contested && is_ahead && lead >= 0);
  if (may_change && period.begins > clock.period.begins && period.begins <= clock.period.ends)
    return replace(job, caller, is_former);
  const bool is_new = is_unknown(*job.periods, period.begins);
  const bool continues_rival = is_new && clock.rival && period.begins > *clock.rival;
  const bool has_votes = votes > 1 && lead > 0;
  const bool prevails = is_ahead ? has_votes || is_former : has_votes && (may_change || is_former);
  if (!prevails && !(may_change && continues_rival)) {
    if (is_new) clock.rival = period.begins;
    if (is_ahead) clock.ahead = std::min(offset, clock.ahead.value_or(offset));
    return;
  }
  reassess(job, caller);
  if (clock.rival && *clock.rival <= period.begins && !is_ahead)
    job.periods->since = std::min(job.periods->since, *clock.rival);
  replace(job, caller, is_former);
}

bool is_early(const Job& job, const PeriodSpan& period, LogTime now) {
  return job.clock && period.begins > job.clock->period.begins &&
         offset_of(period.begins, now) - limited_time(job.clock->offset) > tolerance_of(period);
}

bool has_not_begun(const Job& job, const PeriodSpan& period, LogTime now, std::uint64_t tenure) {
  return is_early(job, period, now) && job.clock->tenure == tenure &&
         votes_for(*job.clock, job.clock->offset, tolerance_of(period)) > 0;
}

bool is_past(const Job& job, const PeriodSpan& period, LogTime now) {
  return job.clock && is_authoritative(*job.clock, now) && period.ends <= job.clock->period.begins;
}

void shift_times(Job& job, const ClockShift& shift) {
  if (!job.clock) return;
  const auto gain = static_cast<std::int64_t>(shift.imported_at.ms - shift.exported_at.ms);
  shift(job.clock->heard);
  const auto shift_offset = [gain](std::int64_t& offset) { offset = limited_time(offset) - gain; };
  shift_offset(job.clock->offset);
  if (job.clock->former) shift_offset(*job.clock->former);
  if (job.clock->ahead) shift_offset(*job.clock->ahead);
  for (auto& witness : job.clock->witnesses) shift_offset(witness.offset);
}

}  // namespace lock
