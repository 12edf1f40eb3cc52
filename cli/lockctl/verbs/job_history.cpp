#include "cli/lockctl/verbs/job_history.hpp"

#include <algorithm>
#include <sstream>
#include <vector>

#include "cli/common/printable.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/output/suggested_command.hpp"
#include "core/api/job_health.hpp"
#include "core/base/duration.hpp"
#include "core/schedule/schedule.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {
namespace {

// A run, or consecutive periods that have no run for the same reason.
struct HistoryRow {
  std::int64_t begins = 0;
  std::optional<std::int64_t> ends;  // nullopt if the job is still late
  const lock::JobRun* run = nullptr;
  lock::PeriodState skipped = lock::PeriodState::open;  // `open` if the periods were missed
};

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
std::optional<std::int64_t> newest_period_in(const HistoryRow& row, const lock::Job& job, std::int64_t now) {
  const auto schedule = client::Schedule::from_text(job.period.schedule, net::find_zone);
  const auto ends = std::min(row.ends.value_or(now), now);
  if (!schedule.ok() || ends <= std::max<std::int64_t>(row.begins, 0)) return row.begins;
  const auto begins = schedule->last((ends - 1) / 1000) * 1000;
  return begins >= row.begins ? std::optional(begins) : std::nullopt;
}

// A change of the schedule leaves a gap in which no period begins.
bool has_missed_period(const HistoryRow& gap, const lock::Job& job, std::int64_t now) {
  const bool is_before_change = job.periods && *gap.ends < job.periods->since;
  return is_before_change || newest_period_in(gap, job, now);
}

// Adds the gaps, so a rerun replaces the row of a missed period.
std::vector<HistoryRow> history_rows(const lock::Job& job, std::int64_t now) {
  auto covered = start_of_history(job);
  std::vector<HistoryRow> rows;
  for (const auto& row : known_rows(job)) {
    if (const HistoryRow gap{covered, row.begins}; row.begins > covered && has_missed_period(gap, job, now))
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

std::vector<std::string> history_cells(const HistoryRow& row, const lock::Job& job, std::int64_t now) {
  if (row.run == nullptr) {
    const char* why = row.skipped == lock::PeriodState::paused       ? "skipped, paused"
                      : row.skipped == lock::PeriodState::overlapped ? "skipped, overlap"
                                                                     : "missed";
    const auto until = row.ends ? "until " + period_time_text(job, *row.ends) : "since then";
    return {period_time_text(job, row.begins), why, "-", "-", "-", "(no run " + until + ")"};
  }
  const auto& run = *row.run;
  return {period_time_text(job, row.begins),
          run_result_text(run),
          relative_time_text(run.started, now),
          length_text(run.duration),
          std::to_string(run.attempt) + (run.is_rerun ? " (rerun)" : ""),
          run.who};
}

// Returns the start of the newest period that was missed or whose last run did not succeed.
std::optional<std::int64_t> period_to_repeat(const std::vector<HistoryRow>& rows, const lock::Job& job,
                                             std::int64_t now) {
  for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
    if (row != rows.rbegin() && std::prev(row)->begins == row->begins) continue;
    if (row->skipped == lock::PeriodState::paused) continue;
    if (row->run == nullptr) {
      if (const auto begins = newest_period_in(*row, job, now)) return begins;
    } else if (row->run->state == "failed" || row->run->state == "lost") {
      return row->begins;
    }
  }
  return std::nullopt;
}

// The text of a schedule is `every LENGTH` or `FIELDS, ZONE`.
std::vector<std::string> flags_for_schedule(const std::string& schedule) {
  const std::string every = "every ";
  if (schedule.starts_with(every)) return {"--every", schedule.substr(every.size())};
  const auto comma = schedule.find(", ");
  // A zone without a name, such as a rule in TZ, is the default on the job's machines.
  if (comma == std::string::npos || !net::find_zone(schedule.substr(comma + 2)).ok())
    return {"--every", schedule.substr(0, comma)};
  return {"--every", schedule.substr(0, comma), "--zone", schedule.substr(comma + 2)};
}

std::string error_output_lines(const lock::Job& job) {
  const auto run = std::ranges::find_if(job.runs, [](const auto& one) { return !one.error_output.empty(); });
  if (run == job.runs.end()) return "";
  std::string text = "\nstderr    of attempt " + std::to_string(run->attempt) + " for " +
                     period_time_text(job, run->period_begins) + ":\n";
  std::istringstream lines(run->error_output);
  for (std::string line; std::getline(lines, line);) text += "          " + cli::printable(line) + "\n";
  return text;
}

std::string rerun_lines(const Global& global, const lock::NameView& view,
                        std::optional<std::int64_t> period) {
  auto flags = flags_for_schedule(view.job->period.schedule);
  // These two concern a single run, so a rerun does not take them from the job.
  if (const auto& options = view.job->options; options && options->max_hold)
    flags.insert(flags.end(), {"--max-hold", base::format_duration(*options->max_hold)});
  if (!error_output_lines(*view.job).empty()) flags.emplace_back("--keep-stderr");
  flags.insert(flags.end(), {"--again", "--period",
                             period_time_text(*view.job, period.value_or(view.job->period.begins))});
  return std::string("hint      to run the ") + (period ? "newest failed or missed" : "last") +
         " period again, with the job's command as COMMAND:\ncommand   " +
         suggested_command(global, "once", view.name, flags) + " -- COMMAND\n";
}

}  // namespace

std::string job_history_text(const Global& global, const lock::NameView& view, std::int64_t now) {
  const auto rows = history_rows(*view.job, now);
  std::vector<std::vector<std::string>> cells;
  for (const auto& row : rows) cells.push_back(history_cells(row, *view.job, now));
  const auto text = "name      " + global.short_name(view.name) + "\n" + job_lines(view, now) + "\n" +
                    cli::table({"PERIOD", "RESULT", "STARTED", "DURATION", "ATTEMPT", "BY"}, cells) +
                    error_output_lines(*view.job);
  if (global.quiet || rows.empty()) return text;
  return text + "\n" + rerun_lines(global, view, period_to_repeat(rows, *view.job, now));
}

}  // namespace lockctl
