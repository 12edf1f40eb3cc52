// One request of `lockctl once`: it runs the command or replays another caller's outcome.
#pragma once

#include "core/holder/verbs/process.hpp"

namespace holder {

// How one request has ended.
struct CallEnd {
  int code = 0;
  bool may_continue = false;                    // A caller that catches up can request the next period.
  std::optional<lock::PeriodSpan> period = {};  // that the servers chose for the run
  std::optional<lock::Refused> unclaimed = {};  // The cluster takes no claim. Nothing was reported.
  bool has_other_zone = false;  // The job has, and Once::may_change_zone is set. Nothing was reported.
  bool may_retry = false;       // The run has used an attempt, and may have left the job to the next one.
  bool is_skipped = false;      // The job is paused, or the period has ended.
};

// Returns the settings with the time for which a call waits for an unreachable cluster. The call of a
// scheduled job has only one chance in its period, so it outlasts a reboot unless the user has set a timeout.
// `now` is in milliseconds since 1970.
Settings with_outage_timeout(const Settings& settings, const Once& once, std::int64_t now);

// With a retry delay, this repeats the request until the job has a final result.
Task<CallEnd> run_once(Process& process, const Settings& settings, const Once& once);

}  // namespace holder
