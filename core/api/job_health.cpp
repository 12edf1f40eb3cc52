#include "core/api/job_health.hpp"

#include <algorithm>
#include <vector>

namespace lock {
namespace {

using namespace std::chrono_literals;

// The usual delay of a job follows from this many runs.
constexpr std::size_t kRecentRuns = 5;

Millis between(std::int64_t from, std::int64_t to) {
  return Millis(limited_time(to) - limited_time(from));
}

// Returns the median time from the beginning of a period to its first run. A run that began after its period,
// as with --catch-up, says nothing about the crontab. Of two, the earlier counts, because the first run is
// often by hand.
Millis usual_delay(const Job& job) {
  std::vector<Millis> delays;
  for (auto run = job.runs.rbegin(); run != job.runs.rend() && delays.size() < kRecentRuns; ++run) {
    const bool has_this_schedule = !job.periods || run->period_begins >= job.periods->since;
    if (has_this_schedule && !run->is_rerun && run->attempt == 1 && run->started < run->period_ends)
      delays.push_back(between(run->period_begins, run->started));
  }
  std::ranges::sort(delays);
  return delays.empty() ? 0ms : delays[(delays.size() - 1) / 2];
}

// An older caller states no limit. The words for a day or more stand for fields that begin with "0 0".
Millis delay_max(const Job& job) {
  if (job.options && job.options->delay_max) return std::max(*job.options->delay_max, Millis(0));
  const Millis length = between(job.period.begins, job.period.ends);
  const Millis whole = length - lateness_tolerance(length);
  const std::string& text = job.period.schedule;
  return text.starts_with("every ") || text.starts_with("0 0 ") ? whole : std::min(whole, kDeclaredDelayMax);
}

std::optional<Millis> lateness(const Job& job, Millis overdue) {
  if (job.options && job.options->grace) {
    return overdue > *job.options->grace ? std::optional(overdue) : std::nullopt;
  }
  const Millis tolerance = lateness_tolerance(between(job.period.begins, job.period.ends));
  // Cron itself starts a job up to a minute late.
  if (const Millis delay = usual_delay(job); delay > tolerance / 5)
    overdue -= std::min(delay, delay_max(job));
  return overdue > tolerance ? std::optional(overdue) : std::nullopt;
}

std::vector<std::int64_t> failed_periods(const JobPeriods& periods) {
  const auto success = std::ranges::find(periods.entries.rbegin(), periods.entries.rend(), PeriodState::done,
                                         &PeriodEntry::state);
  // A caller that is slightly early already belongs to the period.
  const auto is_obsolete = [&](std::int64_t failed_at) {
    if (success == periods.entries.rend()) return false;
    const Millis lead = lateness_tolerance(between(success->begins, success->ends));
    return between(failed_at, success->begins) > std::chrono::floor<std::chrono::seconds>(lead);
  };
  std::vector<std::int64_t> failed;
  for (const PeriodEntry& entry : periods.entries) {
    if (entry.failed_at && !is_obsolete(*entry.failed_at)) failed.push_back(entry.begins);
  }
  return failed;
}

// Returns the period whose callers wait for its next attempt, or run it. They may all have died, so a retry
// that is overdue does not count. A pause sends them away.
std::optional<std::int64_t> retried_period(const Job& job, std::int64_t now) {
  if (!job.options || job.options->retry_delay == 0ms || !job.periods || job.runs.empty())
    return std::nullopt;
  const JobRun& run = job.runs.back();
  const auto entry = std::ranges::find(job.periods->entries, run.period_begins, &PeriodEntry::begins);
  if (entry == job.periods->entries.end() || entry->has_result() || entry->attempts == 0) return std::nullopt;
  const Millis delay = job.options->retry_delay;
  const Millis limit = run.duration + delay + lateness_tolerance(between(run.period_begins, run.period_ends));
  const bool is_awaited =
      run.delay_of_retry(delay) == delay && between(run.started, now) <= limit && !job.is_paused(now);
  const bool is_retried = job.running() != nullptr ? run.attempt > 1 : is_awaited;
  return is_retried ? std::optional(run.period_begins) : std::nullopt;
}

// A period that is being retried has no result yet, so the one before it still counts.
bool has_last_period_failed(const Job& job, std::optional<std::int64_t> retried) {
  if (!job.result || job.result->period_begins != retried) return job.result && job.result->state != "done";
  const auto& entries = job.periods->entries;
  const auto last = std::find_if(entries.rbegin(), entries.rend(), [&](const PeriodEntry& entry) {
    return entry.begins < *retried && entry.attempts > 0;
  });
  return last != entries.rend() && last->state != PeriodState::done;
}

// A period in the future has run on a machine with a fast clock, and must not hide that the job is late.
std::int64_t end_of_last_period(const Job& job, std::int64_t now) {
  const auto has_begun = [&](std::int64_t begins, std::int64_t ends) {
    return between(now, begins) <= std::max<Millis>(between(begins, ends) / 2, 1min);
  };
  if (!job.periods || has_begun(job.period.begins, job.period.ends)) return job.period.ends;
  const auto& entries = job.periods->entries;
  const auto last = std::find_if(entries.rbegin(), entries.rend(), [&](const PeriodEntry& entry) {
    return entry.attempts > 0 && has_begun(entry.begins, entry.ends);
  });
  return last != entries.rend() ? last->ends : job.period.ends;
}

// A maximum hold time states how long a run may take, and ends the run then.
bool is_overlong(const Job& job, const JobRun& run) {
  if (job.options && job.options->max_hold) return run.duration > *job.options->max_hold;
  const auto longest = longest_success(job);
  return run.duration > between(run.period_begins, run.period_ends) ||
         (longest && run.duration > 10min && run.duration / 2 > *longest);
}

}  // namespace

const char* JobHealth::name() const {
  if (is_overlong) return "overlong";
  if (late) return "late";
  return has_failed ? "failed" : "ok";
}

JobHealth health_of(const Job& job, std::int64_t now) {
  JobHealth health;
  const auto ends = end_of_last_period(job, now);
  health.due = std::max(ends, job.resumes.value_or(ends));
  if (job.overdue && *job.overdue >= ends) health.due = *job.overdue;
  if (job.periods) health.failed_periods = failed_periods(*job.periods);
  const auto retried = retried_period(job, now);
  std::erase(health.failed_periods, retried);
  health.is_retrying = retried.has_value();
  health.refuses_callers = !job.former.empty() && now < std::min(job.refused_until, job.in_use_until);
  health.has_failed =
      has_last_period_failed(job, retried) || !health.failed_periods.empty() || health.refuses_callers;
  health.is_paused = job.is_paused(now);
  if (const JobRun* run = job.running()) {
    health.is_overlong = is_overlong(job, *run);
  } else if (!health.is_paused) {
    health.late = lateness(job, between(health.due, now));
  }
  return health;
}

std::optional<bool> has_period_succeeded(const Job& job, std::int64_t from, std::int64_t to,
                                         std::int64_t now) {
  const auto retried = retried_period(job, now);
  const auto counts = [&](std::int64_t begins) {
    return from <= begins && begins <= to && begins != retried &&
           (job.running() == nullptr || job.running()->period_begins != begins);
  };
  const auto& result = job.result;
  // Below level 4 a job has no table of periods.
  if (!job.periods)
    return result && counts(result->period_begins) ? std::optional(result->state == "done") : std::nullopt;
  for (const PeriodEntry& entry : job.periods->entries) {
    if (!counts(entry.begins)) continue;
    if (entry.has_result()) return entry.state == PeriodState::done;
    const bool could_not_start =
        result && result->period_begins == entry.begins && result->reason == StopReason::not_started;
    if (entry.attempts > 0 || could_not_start) return false;
  }
  return std::nullopt;
}

Millis lateness_tolerance(Millis length) {
  return std::min<Millis>(length / 10, 5min);
}

std::optional<Millis> longest_success(const Job& job) {
  std::optional<Millis> longest;
  for (const auto& run : job.runs) {
    if (run.state == "done") longest = std::max(longest.value_or(run.duration), run.duration);
  }
  return longest;
}

}  // namespace lock
