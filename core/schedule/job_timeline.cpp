#include "core/schedule/job_timeline.hpp"

#include <algorithm>

#include "core/api/job_health.hpp"
#include "core/base/duration.hpp"
#include "core/schedule/iso_time.hpp"
#include "core/schedule/schedule.hpp"

namespace client {
namespace {

// Periods before the oldest scheduled run in the history may have had runs that are no longer kept.
std::int64_t start_of_history(const lock::Job& job) {
  const auto oldest = std::ranges::find(job.runs, false, &lock::JobRun::is_rerun);
  return oldest == job.runs.end() ? job.period.ends : oldest->period_ends;
}

// Returns the runs and the skipped periods in the order of the periods.
std::vector<HistoryRow> known_rows(const lock::Job& job) {
  std::vector<HistoryRow> rows;
  for (const auto& run : job.runs) rows.push_back({run.period_begins, run.period_ends, &run});
  const auto periods = job.periods.value_or(lock::JobPeriods());
  for (const auto& entry : periods.entries) {
    if (entry.is_skipped() && entry.ends >= start_of_history(job))
      rows.push_back({entry.begins, entry.ends, nullptr, entry.state});
  }
  std::ranges::stable_sort(rows, {}, &HistoryRow::begins);
  return rows;
}

// Returns the start of the newest period of the job's schedule that begins within the row, or nullopt if
// there is none. If the schedule cannot be read, that is the start of the row.
std::optional<std::int64_t> newest_period_in(const HistoryRow& row, const lock::Job& job, std::int64_t now,
                                             const FindZone& find_zone) {
  const auto schedule = Schedule::from_text(job.period.schedule, find_zone);
  const auto ends = std::min(row.ends.value_or(now), now);
  if (!schedule.ok() || ends <= std::max<std::int64_t>(row.begins, 0)) return row.begins;
  const auto begins = schedule->last((ends - 1) / 1000) * 1000;
  return begins >= row.begins ? std::optional(begins) : std::nullopt;
}

// A change of the schedule leaves a gap in which no period begins.
bool has_missed_period(const HistoryRow& gap, const lock::Job& job, std::int64_t now,
                       const FindZone& find_zone) {
  const bool is_before_change = job.periods && *gap.ends < job.periods->since;
  return is_before_change || newest_period_in(gap, job, now, find_zone);
}

// Returns the start of the newest period that was missed or whose last run did not succeed.
std::optional<std::int64_t> period_to_repeat(const lock::Job& job, std::int64_t now,
                                             const FindZone& find_zone) {
  const auto rows = history_rows(job, now, find_zone);
  for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
    if (row != rows.rbegin() && std::prev(row)->begins == row->begins) continue;
    if (row->skipped == lock::PeriodState::paused) continue;
    if (row->run == nullptr) {
      if (const auto begins = newest_period_in(*row, job, now, find_zone)) return begins;
    } else if (row->run->state == "failed" || row->run->state == "lost") {
      return row->begins;
    }
  }
  return std::nullopt;
}

// The text of a schedule is `every LENGTH` or `FIELDS, ZONE`.
std::vector<std::string> flags_for_schedule(const std::string& schedule, const FindZone& find_zone) {
  const std::string every = "every ";
  if (schedule.starts_with(every)) return {"--every", schedule.substr(every.size())};
  const auto comma = schedule.find(", ");
  // A zone without a name, such as a rule in TZ, is the default on the job's machines.
  if (comma == std::string::npos || !find_zone(schedule.substr(comma + 2)).ok())
    return {"--every", schedule.substr(0, comma)};
  return {"--every", schedule.substr(0, comma), "--zone", schedule.substr(comma + 2)};
}

}  // namespace

// Adds the gaps, so a rerun replaces the row of a missed period.
std::vector<HistoryRow> history_rows(const lock::Job& job, std::int64_t now, const FindZone& find_zone) {
  auto covered = start_of_history(job);
  std::vector<HistoryRow> rows;
  for (const auto& row : known_rows(job)) {
    if (const HistoryRow gap{covered, row.begins};
        row.begins > covered && has_missed_period(gap, job, now, find_zone))
      rows.push_back(gap);
    if (row.run == nullptr && !rows.empty() && rows.back().skipped == row.skipped) {
      rows.back().ends = row.ends;
    } else {
      rows.push_back(row);
    }
    covered = std::max(covered, *row.ends);
  }
  if (lock::health_of(job, now).late && covered < now) rows.push_back({covered, std::nullopt});
  return rows;
}

std::string period_time_text(const lock::Job& job, std::int64_t time, const FindZone& find_zone,
                             const TimeText& otherwise) {
  const auto schedule = Schedule::from_text(job.period.schedule, find_zone);
  return schedule.ok() && !schedule->is_length() ? iso_time(time / 1000, schedule->zone()) : otherwise(time);
}

Rerun rerun_of(const lock::Job& job, std::int64_t now, const FindZone& find_zone, const TimeText& otherwise) {
  const auto period = period_to_repeat(job, now, find_zone);
  const auto begins = period.value_or(job.period.begins);
  auto flags = flags_for_schedule(job.period.schedule, find_zone);
  // These two concern a single run, so a rerun does not take them from the job.
  if (job.options && job.options->max_hold)
    flags.insert(flags.end(), {"--max-hold", base::format_duration(*job.options->max_hold)});
  if (std::ranges::any_of(job.runs, [](const auto& run) { return !run.error_output.empty(); }))
    flags.emplace_back("--keep-stderr");
  flags.insert(flags.end(), {"--again", "--period", period_time_text(job, begins, find_zone, otherwise)});
  return {begins, period.has_value(), std::move(flags)};
}

}  // namespace client
