// Decides whether a scheduled job needs attention. The CLI, the console and the metrics all show this result.
#pragma once

#include <optional>
#include <vector>

#include "core/api/jobs.hpp"

namespace lock {

struct JobHealth {
  std::int64_t due = 0;             // the beginning of the next period that must run
  std::optional<Millis> late = {};  // how long that run is overdue
  bool is_overlong = false;         // The active run seems to hang.
  // The last run has failed or was lost, `failed_periods` has a period, or the job `refuses_callers`.
  bool has_failed = false;
  bool refuses_callers = false;  // A machine still calls with a former schedule.
  bool is_paused = false;
  bool is_retrying = false;  // A failed attempt does not count, because a retry follows after its delay.
  // The beginnings of the periods that were run after their end and have failed, and that no period which
  // began after the failure has made obsolete by its success.
  std::vector<std::int64_t> failed_periods = {};

  bool is_ok() const { return !late && !is_overlong && !has_failed; }
  // Returns the first that applies of "overlong", "late", "failed" and "ok".
  const char* name() const;
};

// `now` is in milliseconds since 1970.
JobHealth health_of(const Job& job, std::int64_t now);

// Returns whether the first period that begins in [`from`, `to`] and has an outcome has succeeded. A run that
// has failed or was lost is an outcome even if a later caller may retry it, unless the job `is_retrying`.
// Returns nullopt if there is no such period, or while that period runs again.
std::optional<bool> has_period_succeeded(const Job& job, std::int64_t from, std::int64_t to,
                                         std::int64_t now);

// Five crontab fields declare when a job starts, so its history excuses at most this delay.
inline constexpr Millis kDeclaredDelayMax = std::chrono::hours(1);
// Returns how long after its usual time the run of a period of this length is still on time.
Millis lateness_tolerance(Millis length);

// Returns the duration of the longest successful run in the history.
std::optional<Millis> longest_success(const Job& job);

}  // namespace lock
