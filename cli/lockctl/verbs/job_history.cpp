#include "cli/lockctl/verbs/job_history.hpp"

#include <algorithm>
#include <vector>

#include "cli/common/table.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/verbs/suggested_command.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {
namespace {

// A run, or consecutive periods without one.
struct HistoryRow {
  std::int64_t begins = 0;
  const lock::JobRun* run = nullptr;
  std::optional<std::int64_t> missed_until = {};  // nullopt if the job is still late
};

// Returns the rows in the order of their periods, so that a rerun fills the gap of a missed period.
std::vector<HistoryRow> history_rows(const lock::Job& job, std::int64_t now) {
  std::vector<const lock::JobRun*> runs;
  for (const auto& run : job.runs) runs.push_back(&run);
  std::ranges::stable_sort(runs, {}, &lock::JobRun::period_begins);
  // Periods before the oldest scheduled run in the history may have had runs that are no longer kept.
  const auto oldest = std::ranges::find(job.runs, false, &lock::JobRun::is_rerun);
  auto covered = oldest == job.runs.end() ? job.period.ends : oldest->period_ends;
  std::vector<HistoryRow> rows;
  for (const auto* run : runs) {
    if (run->period_begins > covered) rows.push_back({covered, nullptr, run->period_begins});
    rows.push_back({run->period_begins, run});
    covered = std::max(covered, run->period_ends);
  }
  if (lock::late_by(job, now) && covered < now) rows.push_back({covered});
  return rows;
}

std::vector<std::string> history_cells(const HistoryRow& row, std::int64_t now) {
  if (row.run == nullptr) {
    const auto until = row.missed_until ? "until " + local_time_text(*row.missed_until) : "since then";
    return {local_time_text(row.begins), "missed", "-", "-", "-", "(no run " + until + ")"};
  }
  const auto& run = *row.run;
  return {local_time_text(row.begins),
          run_result_text(run),
          relative_time_text(run.started, now),
          length_text(run.duration),
          std::to_string(run.attempt) + (run.is_rerun ? " (rerun)" : ""),
          run.who};
}

// Returns the start of the newest period that was missed or whose last run did not succeed.
std::optional<std::int64_t> period_to_repeat(const std::vector<HistoryRow>& rows) {
  for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
    if (row != rows.rbegin() && std::prev(row)->begins == row->begins) continue;
    if (row->run == nullptr || row->run->state == "failed" || row->run->state == "lost") return row->begins;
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

std::string rerun_lines(const Global& global, const lock::NameView& view,
                        std::optional<std::int64_t> period) {
  auto flags = flags_for_schedule(view.job->period.schedule);
  flags.insert(flags.end(),
               {"--again", "--period", local_time_text(period.value_or(view.job->period.begins))});
  return std::string("hint      to run the ") + (period ? "newest failed or missed" : "last") +
         " period again, with the job's command as COMMAND:\ncommand   " +
         suggested_command(global, "once", view.name, flags) + " -- COMMAND\n";
}

}  // namespace

std::string job_history_text(const Global& global, const lock::NameView& view, std::int64_t now) {
  const auto rows = history_rows(*view.job, now);
  std::vector<std::vector<std::string>> cells;
  for (const auto& row : rows) cells.push_back(history_cells(row, now));
  const auto text = "name      " + global.short_name(view.name) + "\n" + job_lines(view, now) + "\n" +
                    cli::table({"PERIOD", "RESULT", "STARTED", "DURATION", "ATTEMPT", "BY"}, cells);
  return global.quiet ? text : text + "\n" + rerun_lines(global, view, period_to_repeat(rows));
}

}  // namespace lockctl
