// The runs of a job with the gaps between them, and the period to run again. lockctl and the HTTP port share
// this. Points in time are milliseconds since 1970.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/api/jobs.hpp"
#include "core/schedule/zone.hpp"

namespace client {

// A run, or consecutive periods that have no run for the same reason.
struct HistoryRow {
  std::int64_t begins = 0;
  std::optional<std::int64_t> ends;  // nullopt if the job is still late
  const lock::JobRun* run = nullptr;
  lock::PeriodState skipped = lock::PeriodState::open;  // `open` if the periods were missed
};

// Returns the rows in the order of their periods. They point into `job`.
std::vector<HistoryRow> history_rows(const lock::Job& job, std::int64_t now, const FindZone& find_zone);

using TimeText = std::function<std::string(std::int64_t time)>;

// Returns the time in the job's zone. `otherwise` formats it if the job has no zone that this machine knows.
std::string period_time_text(const lock::Job& job, std::int64_t time, const FindZone& find_zone,
                             const TimeText& otherwise);

struct Rerun {
  std::int64_t period_begins = 0;
  bool is_failed_or_missed = false;
  std::vector<std::string> flags;  // of `lockctl once NAME`
};
// Chooses the newest period that was missed or whose last run did not succeed, or else the job's last one.
Rerun rerun_of(const lock::Job& job, std::int64_t now, const FindZone& find_zone, const TimeText& otherwise);

}  // namespace client
