#include "cli/lockctl/verbs/job_history.hpp"

#include <algorithm>
#include <sstream>
#include <vector>

#include "cli/common/printable.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/output/suggested_command.hpp"
#include "core/schedule/job_timeline.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {
namespace {

std::vector<std::string> history_cells(const client::HistoryRow& row, const lock::Job& job,
                                       std::int64_t now) {
  if (row.run == nullptr) {
    const char* why = row.skipped == lock::PeriodState::paused       ? "skipped, paused"
                      : row.skipped == lock::PeriodState::overlapped ? "skipped, overlap"
                                                                     : "missed";
    const auto until = row.ends ? "until " + period_time_text(job, *row.ends) : "since then";
    return {period_time_text(job, row.begins), why, "-", "-", "-", "(no run in any period " + until + ")"};
  }
  const auto& run = *row.run;
  return {period_time_text(job, row.begins),
          run_result_text(run),
          relative_time_text(run.started, now),
          length_text(run.duration),
          std::to_string(run.attempt) + (run.is_rerun ? " (rerun)" : ""),
          run.who};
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

std::string rerun_lines(const Global& global, const lock::NameView& view, std::int64_t now) {
  const auto rerun = client::rerun_of(*view.job, now, net::find_zone, local_time_text);
  return std::string("hint      to run the ") +
         (rerun.is_failed_or_missed ? "newest failed or missed" : "last") +
         " period again, with the job's command as COMMAND:\ncommand   " +
         suggested_command(global, "once", view.name, rerun.flags) + " -- COMMAND\n";
}

}  // namespace

std::string job_history_text(const Global& global, const lock::NameView& view, std::int64_t now) {
  const auto rows = client::history_rows(*view.job, now, net::find_zone);
  std::vector<std::vector<std::string>> cells;
  for (const auto& row : rows) cells.push_back(history_cells(row, *view.job, now));
  const auto text = "name      " + global.short_name(view.name) + "\n" + job_lines(view, now) + "\n" +
                    cli::table({"PERIOD", "RESULT", "STARTED", "DURATION", "ATTEMPT", "BY"}, cells) +
                    error_output_lines(*view.job);
  if (global.quiet || rows.empty()) return text;
  return text + "\n" + rerun_lines(global, view, now);
}

}  // namespace lockctl
