// Scheduled jobs. The first run of a Once with a period registers its name as a job, which keeps a bounded
// history and stays until it is removed. Points in time are milliseconds since 1970 by the callers' clocks.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/api/types.hpp"

namespace lock {

struct JobRun {
  std::int64_t period_begins = 0;
  std::int64_t period_ends = 0;
  std::int64_t started = 0;
  Millis duration{0};  // measured by the cluster; of an active run, the time so far
  std::string state;   // running, done, failed, or lost if the run ended without a result
  std::optional<std::int64_t> code = {};
  std::uint32_t attempt = 1;
  Token token = {};
  std::string who = {};
  bool is_rerun = false;  // The period had run before, or was run after a later one.
  bool operator==(const JobRun&) const = default;
  FIELDS(period_begins, period_ends, started, duration, state, code, attempt, token, who, is_rerun);
};

struct Job {
  Period period;                  // of the newest scheduled run; the next run is due at its end
  std::vector<JobRun> runs = {};  // the newest ones, oldest first
  // The newest run that has ended. A rerun of an earlier period does not replace it.
  std::optional<JobRun> result = {};
  std::optional<std::int64_t> last_success = {};  // when the last successful run ended
  bool operator==(const Job&) const = default;
  FIELDS(period, runs, result, last_success);

  // Returns the active run, or null.
  const JobRun* running() const {
    return !runs.empty() && runs.back().state == "running" ? &runs.back() : nullptr;
  }
};

// Returns how long the run that follows `period` is overdue at `now`, or nullopt if the delay is tolerable.
inline std::optional<Millis> late_by(const Period& period, std::int64_t now) {
  if (now <= period.ends) return std::nullopt;
  // The ends of a period can be any numbers, so their differences are unsigned.
  const auto between = [](std::int64_t from, std::int64_t to) {
    const auto length = static_cast<std::uint64_t>(to) - static_cast<std::uint64_t>(from);
    return Millis(std::min<std::uint64_t>(length, Millis::max().count()));
  };
  const Millis late = between(period.ends, now);
  const Millis tolerance =
      std::min<Millis>(between(period.begins, period.ends) / 10, std::chrono::minutes(5));
  return late > tolerance ? std::optional(late) : std::nullopt;
}
// A job is not late while it runs.
inline std::optional<Millis> late_by(const Job& job, std::int64_t now) {
  return job.running() != nullptr ? std::nullopt : late_by(job.period, now);
}

// Removes a job and its history. The status record stays, so the current period does not run again.
struct RemoveJob {
  std::string name;
  bool operator==(const RemoveJob&) const = default;
  using Replies = OneOf<struct Updated>;
  static constexpr base::Tag kTag{14, "remove_job", base::kLevelThird};
  FIELDS(name);
};

// Adds a run of an earlier period to the history of a job, if the job exists. The status record belongs to
// the newest period, so such a run holds the name as a plain lock. Its duration is the age of that hold.
struct ReportRun {
  std::string name;
  Token token;
  Period period;
  std::int64_t started = 0;
  std::int64_t code = 0;
  bool operator==(const ReportRun&) const = default;
  using Replies = OneOf<struct Updated, struct StaleToken>;
  static constexpr base::Tag kTag{15, "report_run", base::kLevelThird};
  FIELDS(name, token, period, started, code);
};

}  // namespace lock
