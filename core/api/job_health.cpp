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

std::optional<Millis> lateness(const Job& job, Millis overdue) {
  if (job.options && job.options->grace) {
    return overdue > *job.options->grace ? std::optional(overdue) : std::nullopt;
  }
  const auto tolerance = std::min<Millis>(between(job.period.begins, job.period.ends) / 10, 5min);
  // Cron itself starts a job up to a minute late.
  if (const Millis delay = usual_delay(job); delay > tolerance / 5) overdue -= delay;
  return overdue > tolerance ? std::optional(overdue) : std::nullopt;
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
  health.due = std::max(job.period.ends, job.resumes.value_or(job.period.ends));
  health.has_failed = job.result && job.result->state != "done";
  health.is_paused = job.is_paused(now);
  if (const JobRun* run = job.running()) {
    health.is_overlong = is_overlong(job, *run);
  } else if (!health.is_paused) {
    health.late = lateness(job, between(health.due, now));
  }
  return health;
}

std::optional<Millis> longest_success(const Job& job) {
  std::optional<Millis> longest;
  for (const auto& run : job.runs) {
    if (run.state == "done") longest = std::max(longest.value_or(run.duration), run.duration);
  }
  return longest;
}

}  // namespace lock
