// Scheduled jobs. The first run of a Once with a period registers its name as a job, which keeps a bounded
// history and stays until it is removed. Points in time are milliseconds since 1970 by the callers' clocks.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/types.hpp"

namespace lock {

// A claim has at most this many missed periods.
inline constexpr std::size_t kMissedPeriodsMax = 100;
// A job keeps this much of the end of a failed run's standard error.
inline constexpr std::size_t kErrorOutputBytes = 2'048;
// The exit code of a run that has reached its maximum hold time.
inline constexpr std::int64_t kOverlongCode = 122;

// Returns the name of the time zone in Period::schedule, or "" if the periods depend on none.
inline std::string_view zone_of_schedule(std::string_view schedule) {
  const auto comma = schedule.find(", ");
  return comma == std::string_view::npos ? "" : schedule.substr(comma + 2);
}
// The option that the refusal `once_option_differs` names if this returns true.
inline constexpr std::string_view kZoneOption = "time zone";
inline bool have_other_zones(std::string_view schedule, std::string_view other) {
  const auto a = zone_of_schedule(schedule), b = zone_of_schedule(other);
  return !a.empty() && !b.empty() && a != b;
}

// The option that the same refusal names if Job::refuses_schedule() returns true.
inline constexpr std::string_view kNewerScheduleOption = "the newer schedule";
inline constexpr std::size_t kFormerSchedulesMax = 4;

// Returns whether this is the refusal `once_option_differs` for that option. It then has its four arguments.
inline bool is_refused_for(std::string_view option, const Refused* refused) {
  return refused != nullptr && refused->code == Code::once_option_differs && refused->arguments.size() == 4 &&
         refused->arguments[1] == option;
}

// With Once::period, these are the candidates among which the state machine chooses the period to run: the
// oldest one without a result. If all have one, the reply is the result of Once::period.
struct PeriodClaim {
  std::vector<PeriodSpan> missed = {};   // oldest first, and all before Once::period
  std::optional<PeriodSpan> again = {};  // This period runs instead, even if it has a result.
  std::optional<Millis> grace = {};      // as in JobOptions
  std::optional<Millis> delay_max = {};  // likewise
  // The leader sets this to a number that changes with every election and after every pause that it notices.
  // While it stays the same, the log clock has not stood still for a second.
  std::uint64_t tenure = 0;
  std::optional<std::int64_t> next_ends = {};  // the end of the period after Once::period
  bool operator==(const PeriodClaim&) const = default;
  FIELDS(missed, again, grace, IGNORABLE_SINCE(5, delay_max, tenure), IGNORABLE_SINCE(7, next_ends));

  bool is_valid_for(const Period& current) const {
    if (again) return missed.empty() && again->begins < again->ends;
    std::int64_t next = current.begins;
    for (auto one = missed.rbegin(); one != missed.rend(); next = (one++)->begins) {
      if (one->begins >= one->ends || one->ends > next) return false;
    }
    return missed.size() <= kMissedPeriodsMax;
  }
};

// Why a caller ends its run without a result.
enum class StopReason : std::uint8_t {
  not_started = 1,  // The command could not be started.
  skipped = 2,      // The caller has given up, or its period ended while it waited.
  overlong = 3,     // The run reached its maximum hold time.
};
constexpr StopReason max_value(StopReason) {
  return StopReason::overlong;
}
struct RunStop {
  StopReason reason = StopReason::not_started;
  std::int64_t code = 0;  // with `not_started`: the caller's exit code
  std::string error_output = {};
  bool operator==(const RunStop&) const = default;
  FIELDS(reason, code, error_output);
};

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
  bool is_rerun = false;                  // The period had run before, or was run after a later one.
  std::optional<StopReason> reason = {};  // why the state is failed; below level 6, an overlong run is lost
  std::string error_output = {};          // Only the newest run that had any keeps it.
  std::string warning = {};
  bool operator==(const JobRun&) const = default;
  FIELDS(period_begins, period_ends, started, duration, state, code, attempt, token, who, is_rerun,
         IGNORABLE_SINCE(4, reason, error_output), IGNORABLE_SINCE(5, warning));

  // The delay must not keep the next period from running, so it ends with the period in which the run began.
  Millis delay_of_retry(Millis requested) const {
    if (started >= period_ends) return requested;
    return std::clamp(Millis(limited_time(period_ends) - limited_time(started)) - duration, Millis(0),
                      requested);
  }
};

// Only `done`, `failed` and `lost` are results. A period that was skipped can still run.
enum class PeriodState : std::uint8_t { open = 1, running, done, failed, lost, overlapped, paused };
constexpr PeriodState max_value(PeriodState) {
  return PeriodState::paused;
}
struct PeriodEntry {
  std::int64_t begins = 0;
  std::int64_t ends = 0;
  std::int64_t code = 0;       // of the result
  std::uint32_t attempts = 0;  // that have been used
  PeriodState state = PeriodState::open;
  bool is_early = false;  // By the job's clock, its run began long before the period.
  // This is set if the last run began after the period and has not succeeded. It is the end of that run.
  std::optional<std::int64_t> failed_at = {};
  bool operator==(const PeriodEntry&) const = default;
  FIELDS(begins, ends, code, attempts, state, is_early, IGNORABLE_SINCE(5, failed_at));

  bool has_result() const {
    return state == PeriodState::done || state == PeriodState::failed || state == PeriodState::lost;
  }
  bool is_skipped() const { return state == PeriodState::overlapped || state == PeriodState::paused; }
};
// The state of the recent periods of a job. A period without an entry is open, unless it is forgotten.
struct JobPeriods {
  std::int64_t since = 0;                  // No period that begins before this counts as missed.
  std::vector<PeriodEntry> entries = {};   // sorted by their beginning
  std::vector<PeriodSpan> forgotten = {};  // sorted; they cover the results that were dropped
  bool operator==(const JobPeriods&) const = default;
  FIELDS(since, entries, forgotten);
};

// The wall clock that a job trusts (core/state/types/job_clock.hpp). An offset is wall time minus log time.
struct JobClock {
  struct Witness {
    std::uint64_t machine = 0;  // a hash of its name
    std::int64_t offset = 0;
    bool operator==(const Witness&) const = default;
    FIELDS(machine, offset);
  };
  PeriodSpan period;  // the newest that was current by this clock
  std::int64_t offset = 0;
  LogTime heard;              // when a caller last had this clock
  bool is_steady = false;     // It kept its offset from the period before.
  bool is_contested = false;  // A clock that is ahead has called since before this one became steady.
  std::optional<std::int64_t> rival = {};   // the last new period of another clock
  std::optional<std::int64_t> former = {};  // the offset of a steady clock that was replaced in its absence
  std::optional<std::int64_t> ahead =
      {};                               // the least offset of a clock that was too far ahead, since `heard`
  std::vector<Witness> witnesses = {};  // the machines that called last, the newest at the end
  std::uint64_t tenure = 0;             // that of the claim at `heard`
  bool operator==(const JobClock&) const = default;
  FIELDS(period, offset, heard, is_steady, is_contested, rival, former, ahead, witnesses,
         IGNORABLE_SINCE(5, tenure));
};

// What becomes of a job whose command failed: the next caller runs it again, as long as attempts are left, or
// its failure is the outcome.
enum class OnFail : std::uint8_t { next = 1, replay = 2 };
constexpr OnFail max_value(OnFail) {
  return OnFail::replay;
}
// The options of the last run that was not a rerun.
struct JobOptions {
  Millis keep{0};
  std::uint32_t attempts = 0;
  OnFail on_fail = OnFail::replay;
  std::string input = {};
  std::optional<Millis> grace = {};  // A run may begin this long after its period before the job is late.
  std::optional<Millis> max_hold = {};
  // Without `grace`, the usual delay of earlier runs excuses at most this much of the next one's.
  std::optional<Millis> delay_max = {};
  Millis retry_delay{0};
  bool operator==(const JobOptions&) const = default;
  FIELDS(keep, attempts, on_fail, input, grace, max_hold, IGNORABLE_SINCE(5, delay_max),
         IGNORABLE_SINCE(6, retry_delay));
};

struct JobPause {
  std::optional<std::int64_t> until = {};
  std::string reason = {};
  std::string who = {};
  std::string by = {};  // the account; empty for an anonymous client
  bool operator==(const JobPause&) const = default;
  FIELDS(until, reason, who, IGNORABLE_SINCE(6, by));
};

struct Job {
  Period period;                  // of the newest scheduled run; the next run is due at its end
  std::vector<JobRun> runs = {};  // the newest ones, oldest first
  // The newest run that has ended. A rerun of an earlier period does not replace it.
  std::optional<JobRun> result = {};
  std::optional<std::int64_t> last_success = {};  // when the last successful run ended
  // The following are absent until a request at level 4 has set them.
  std::optional<JobPeriods> periods = {};
  std::optional<JobClock> clock = {};
  std::optional<JobOptions> options = {};
  std::optional<JobPause> pause = {};        // It stays when its time is over.
  std::optional<std::int64_t> resumes = {};  // No run is due before this.
  // A run was late for this time when a pause began. It counts until `period` has passed it.
  std::optional<std::int64_t> overdue = {};
  std::vector<Period> former = {};  // the last period of each schedule that was replaced, oldest first
  std::int64_t in_use_until = 0;    // By then the schedule has missed a period, unless it is called again.
  std::int64_t refused_until = 0;   // The same for the former schedule that was last refused.
  bool operator==(const Job&) const = default;
  FIELDS(period, runs, result, last_success, IGNORABLE_SINCE(4, periods, clock, options, pause, resumes),
         IGNORABLE_SINCE(5, overdue), IGNORABLE_SINCE(7, former, in_use_until, refused_until));

  // Returns the active run, or null.
  const JobRun* running() const {
    return !runs.empty() && runs.back().state == "running" ? &runs.back() : nullptr;
  }
  // Two crontabs would otherwise replace each other's schedule, and the job would run by both.
  bool refuses_schedule(std::string_view schedule, std::int64_t now) const {
    return now < in_use_until && std::ranges::find(former, schedule, &Period::schedule) != former.end();
  }
  bool is_paused(std::int64_t now) const { return pause && (!pause->until || now < *pause->until); }
};

}  // namespace lock
