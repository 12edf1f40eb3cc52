#include "cli/lockctl/verbs/job_pause.hpp"

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/output/json.hpp"
#include "core/schedule/periods.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {
namespace {

int report_no_job(const Global& global, const std::string& name) {
  print_notice(global.quiet, "there is no job " + name + "; see `lockctl jobs`");
  return cli::kNo;
}

int report_state(const Global& global, const std::string& name, const std::optional<lock::JobPause>& pause,
                 const std::string& notice) {
  if (global.output == Output::json) print(json_of_pause(name, pause));
  print_notice(global.quiet, notice);
  return cli::kYes;
}

int send_change(const Global& global, const std::string& name, const lock::NameView& view,
                const PauseChange& change) {
  const auto now = unix_now();
  if (!change.pauses && !view.job->is_paused(now))
    return report_state(global, name, {}, name + " is not paused");
  const auto until = change.length ? std::optional(now + change.length->count()) : std::nullopt;
  const auto request = change.pauses ? client::pause_request(view, now, until, change.reason, net::find_zone)
                                     : client::resume_request(view, now, net::find_zone);
  const std::string notice =
      !change.pauses ? "resumed " + name + "; callers with --catch-up also run the periods of the pause"
                     : "paused " + name + " until " + (until ? local_time_text(*until) : "it is resumed") +
                           (view.job->running() ? "; its active run continues" : "");
  const OneShot one_shot{change.pauses ? "jobs --pause" : "jobs --resume", lock::Operation(request)};
  return request_once(global, one_shot, [&](const lock::Reply& reply) -> int {
    const auto* updated = base::get_if<lock::Updated>(&reply);
    if (!updated) return unexpected(reply);
    if (change.pauses && updated->count == 0) return report_no_job(global, name);
    return report_state(global, name, request.pause, notice);
  });
}

}  // namespace

void PauseFlags::declare(Flags& flags) {
  flags.toggle("--pause", pause, "Let the callers skip the job NAME; it is not late meanwhile");
  flags.value("--for", length, "DURATION", "End the pause after this time (default: at --resume)");
  flags.value("--reason", reason, "TEXT", "Why the job is paused");
  flags.toggle("--resume", resume, "End the pause of the job NAME");
}

std::optional<PauseChange> PauseFlags::read() const {
  if (pause && resume) throw UsageError("--pause cannot be used with --resume");
  if (!pause && (!length.empty() || !reason.empty())) throw UsageError("--for and --reason require --pause");
  if (!pause && !resume) return std::nullopt;
  check_text("--reason", reason);
  PauseChange change{pause, std::nullopt, reason};
  if (!length.empty())
    change.length = read_millis("--for", length, lock::Millis(1), std::chrono::days(3'650));
  return change;
}

// The job's schedule says when its next run is due after the pause, so the job is read first.
int change_pause(const Global& global, const std::string& name, const PauseChange& change) {
  const OneShot read{"jobs", lock::Query(lock::GetStatus{global.full_name(name)})};
  return request_once(global, read, [&](const lock::Reply& reply) -> int {
    const auto* view = base::get_if<lock::NameView>(&reply);
    if (!view) return unexpected(reply);
    return view->job ? send_change(global, name, *view, change) : report_no_job(global, name);
  });
}

}  // namespace lockctl
