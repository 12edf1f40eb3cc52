// Computes the periods that a caller of a scheduled job requests. lockctl and the HTTP port share this.
#pragma once

#include <optional>
#include <vector>

#include "core/api/request.hpp"
#include "core/schedule/schedule.hpp"

namespace client {

// Returns the period of the name's status record. `view` may be null.
std::optional<lock::Period> recorded_period(const lock::NameView* view);

// Returns the schedule in the time zone of the job, if this machine knows that zone. A zone that the caller
// has stated stays unless it has the same rules, so that the servers refuse it.
Schedule in_zone_of_job(const Schedule& schedule, bool is_zone_stated, const lock::NameView* view,
                        WallSeconds now, const FindZone& find_zone);

// Returns the schedule's text as the job has or has had it, if that means the same. The servers compare the
// texts.
std::string agreed_text(const Schedule& schedule, const lock::NameView* view, const FindZone& find_zone);

// Returns the periods before `current` that a claim with --catch-up has, oldest first.
std::vector<lock::PeriodSpan> periods_before(const Schedule& schedule, const lock::Period& current);

// Returns the claim of a caller in the period `current`.
lock::PeriodClaim claim_of(const Schedule& schedule, const lock::Period& current, bool catch_up,
                           std::optional<lock::Millis> grace);

// Returns whether a claim was refused because the job cannot be listed. The caller then requests the periods
// of wanted_periods() one by one, without a claim.
bool lacks_period_state(const lock::Refused* refused);

struct WantedPeriods {
  std::vector<lock::Period> periods;  // the missed ones, oldest first, followed by the current one
  bool ignores_last = false;          // The last period that has run is in the future.
};
// `last` is the newest period that has run, and `last_ran_here` says whether this machine ran it. Missed
// periods are wanted only with `catch_up`.
WantedPeriods wanted_periods(const Schedule& schedule, WallSeconds now,
                             const std::optional<lock::Period>& last, bool catch_up,
                             bool last_ran_here = false);

// Returns how long the outcome is kept: beyond the next period, so that `lockctl status` can show it.
lock::Millis keep_of(const lock::Period& period);

// Returns whether a granted run is skipped, because its period ended while the caller waited.
bool is_skipped(const Schedule& schedule, WallSeconds now, const lock::Period& period, bool catch_up);

// Returns the beginning of the period to which a caller of the job belongs at `now`, in milliseconds since
// 1970.
std::int64_t current_period_of(const lock::Job& job, std::int64_t now, const FindZone& find_zone);

// Returns the beginning of the job's first period after `time`. Both are in milliseconds since 1970.
std::int64_t first_period_after(const lock::Job& job, std::int64_t time, const FindZone& find_zone);

// Returns whether cron has started a call at `now` for a scheduled time of this schedule.
bool is_scheduled_call(const Schedule& schedule, WallSeconds now);

// Returns the request that pauses the job until that time, or without an end if `until` is nullopt. A job
// that is late at `now` is late again after the pause.
lock::PauseJob pause_request(const lock::NameView& job, std::int64_t now, std::optional<std::int64_t> until,
                             std::string reason, const FindZone& find_zone);
// Returns the request that resumes the job at `now`. Both require `job.job`, and take milliseconds since
// 1970.
lock::PauseJob resume_request(const lock::NameView& job, std::int64_t now, const FindZone& find_zone);

}  // namespace client
