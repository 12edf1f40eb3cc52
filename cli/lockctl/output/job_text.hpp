// Describes scheduled jobs. `now` and all other points in time are milliseconds since 1970.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/api/job_health.hpp"
#include "core/api/request.hpp"
#include "core/schedule/iso_time.hpp"

namespace lockctl {

std::int64_t unix_now();

// Returns how late the job of this name is, or nullopt if it is on time or the name has no schedule. Without
// a listed job, the status record decides.
std::optional<lock::Millis> lateness_of(const lock::NameView& view, std::int64_t now);

// Returns text such as `done` or `failed, code 3`.
std::string run_result_text(const lock::JobRun& run);
// Returns text such as `2 earlier periods failed`, or "" if only the job's result can have failed.
std::string earlier_failures_text(const lock::Job& job, const lock::JobHealth& health);
// Returns text such as `in 5m` or `2h 10m ago`.
std::string relative_time_text(std::int64_t time, std::int64_t now);
// Returns a time such as 2026-12-20T03:15:00+01:00, in the zone of this machine.
std::string local_time_text(std::int64_t time);
// Does the same in the job's zone, if it has one that this machine knows.
std::string period_time_text(const lock::Job& job, std::int64_t time);
// Formats a length that a client has supplied, and that may therefore exceed the range of base::Duration.
std::string length_text(lock::Millis length);

// Returns the `schedule` and `result` lines of `lockctl status`, or "" if the name has no schedule.
std::string job_lines(const lock::NameView& view, std::int64_t now);

}  // namespace lockctl
