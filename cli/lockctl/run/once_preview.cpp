#include "cli/lockctl/run/once_preview.hpp"

#include <algorithm>
#include <cerrno>
#include <sstream>
#include <system_error>
#include <unistd.h>

#include "cli/common/environment.hpp"
#include "cli/common/printable.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/run/local_process.hpp"
#include "cli/lockctl/run/time_zone.hpp"
#include "core/base/plural.hpp"
#include "core/holder/verbs/scheduled_call.hpp"
#include "core/schedule/periods.hpp"

namespace lockctl {
namespace {

constexpr std::size_t kStartsShown = 5;

struct Forecast {
  bool would_run = false;
  std::string reason;
  int code = cli::kYes;
};

// If no table of periods is stored for the job, the status record has the only result that the cluster knows.
bool has_result(const lock::NameView& view, const lock::PeriodSpan& period) {
  if (view.job && view.job->periods) {
    const auto& entries = view.job->periods->entries;
    const auto entry = std::ranges::find(entries, period.begins, &lock::PeriodEntry::begins);
    return entry != entries.end() && entry->ends == period.ends && entry->has_result();
  }
  const auto recorded = client::recorded_period(&view);
  return recorded && recorded->begins == period.begins && view.record->state != "pending" &&
         view.record->state != "running";
}

std::size_t missed_periods(const holder::Once& once, const lock::NameView& view,
                           const lock::Period& current) {
  if (!once.catch_up || !view.job || !view.job->periods) return 0;
  return static_cast<std::size_t>(
      std::ranges::count_if(client::periods_before(*once.schedule, current), [&](const auto& period) {
        return period.begins >= view.job->periods->since && !has_result(view, period);
      }));
}

// Returns the name of an option that all callers of a period must share, if this call has another value.
const char* differing_option(const holder::Once& once, const lock::NameView& view,
                             const lock::Period& current) {
  const auto recorded = client::recorded_period(&view);
  if (!recorded || recorded->begins != current.begins) return nullptr;
  const auto& terms = *view.record->once;
  if (!once.schedule->explains(*recorded, find_zone) && !recorded->schedule.empty())
    return "--every or --zone";
  if (terms.attempts != once.attempts) return "--retries";
  if (terms.on_fail != once.on_fail) return "--on-fail";
  return !once.input.empty() && terms.input != once.input ? "--input-hash" : nullptr;
}

// Returns the error that execvp() would have, or 0.
int exec_error_of(const std::string& program) {
  if (program.find('/') != std::string::npos) return ::access(program.c_str(), X_OK) == 0 ? 0 : errno;
  const auto path = cli::environment("PATH");
  std::istringstream folders(path.empty() ? "/bin:/usr/bin" : path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    if (exec_error_of((folder.empty() ? "." : folder) + "/" + program) == 0) return 0;
  }
  return ENOENT;
}

Forecast forecast_of(holder::ScheduledCall& call, const lock::Period& current) {
  const auto& once = call.once();
  const auto& view = call.job().view;
  if (const int error = exec_error_of(once.command.front())) {
    return {false, "cannot run " + once.command.front() + ": " + std::generic_category().message(error),
            holder::code_of_exec_error(error)};
  }
  if (view.record && !view.record->once)
    return {false, "the name has a status record that no once job has written", cli::kFailed};
  if (view.job && lock::have_other_zones(view.job->period.schedule,
                                         client::agreed_text(*once.schedule, &view, find_zone))) {
    return {false,
            "the job runs in the time zone " + std::string(lock::zone_of_schedule(view.job->period.schedule)),
            cli::kFailed};
  }
  if (call.has_refused_schedule())
    return {false, "the job has changed from this schedule to '" + view.job->period.schedule + "'",
            cli::kFailed};
  if (const char* option = differing_option(once, view, current))
    return {false, std::string("the first caller of this period had another ") + option, cli::kFailed};
  const bool is_open = !has_result(view, lock::span_of(current));
  const auto missed = missed_periods(once, view, current);
  if (!is_open && missed == 0) return {false, "this period has a result"};
  if (view.job && view.job->is_paused(wall_millis())) return {false, "the job is paused"};
  if (!view.holders.empty()) return {false, "the call would wait for " + view.holders.front().who};
  if (missed > 0) return {true, "the call would catch up on " + base::count_of(missed, "missed period")};
  return {true, "this period has no result"};
}

}  // namespace

int preview_job(const Global& global, const holder::Once& typed) {
  auto impatient = typed;
  impatient.lock.no_wait = true;
  LocalProcess process(global);
  process.check_next_call_of_cron();
  holder::ScheduledCall call(process, global, std::move(impatient));
  const auto read = call.read_job().run();
  const auto& once = call.once();
  const auto& schedule = *once.schedule;
  const auto current = schedule.period_at(wall_millis() / 1000);
  std::vector<std::int64_t> starts{current.ends};
  while (starts.size() < kStartsShown) starts.push_back(schedule.next(starts.back() / 1000) * 1000);
  const bool is_json = global.output == Output::json;
  // These lines need no cluster.
  if (!is_json) {
    const auto shown = [&](std::int64_t time) { return iso_time(time / 1000, schedule.zone()); };
    std::string text = "schedule  " + cli::printable(schedule.text()) + "\nperiod    " +
                       shown(current.begins) + " to " + shown(current.ends) + "\n";
    for (const auto start : starts)
      text += (start == current.ends ? "next      " : "          ") + shown(start) + "\n";
    print(text);
  }
  if (!read) return fail("cannot tell whether " + once.lock.name + " would run: " + read.error());
  const auto [would_run, reason, code] = forecast_of(call, current);
  print(is_json ? json_of_preview(once.lock.name, current, starts, would_run, reason)
                : std::string("now       would ") + (would_run ? "run: " : "not run: ") +
                      cli::printable(reason) + "\n");
  return code;
}

}  // namespace lockctl
