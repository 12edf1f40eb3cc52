// lockctl jobs: lists the scheduled jobs, shows the history of one, or pauses, resumes or removes one.
#include <optional>
#include <string>

#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/args/flags.hpp"
#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/cluster/partial_replies.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/empty_check.hpp"
#include "cli/lockctl/verbs/job_history.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/api/job_health.hpp"
#include "core/api/types.hpp"
#include "core/schedule/periods.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {
namespace {

// lockctl jobs NAME --pause and --resume.

struct PauseChange {
  bool pauses = false;  // or resumes
  std::optional<lock::Millis> length = {};
  std::string reason = {};
};

struct PauseFlags {
  bool pause = false, resume = false;
  std::string length, reason;

  void declare(Flags& flags);
  // Returns nullopt without --pause and --resume.
  std::optional<PauseChange> read() const;
};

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

constexpr const char* kJobsHelp = R"(
A job is a name that has run under `lockctl once --every`. Without NAME, list each job with its last
result, the duration and machine of that run, the next run and its lateness. With NAME, show the
last 20 runs, the missed periods, and the command that runs a period again.

A job is late if its next run has not begun within `once --grace`. Without that option, it is late
five minutes after its usual time, or a tenth of the period if that is less. With five crontab
fields, the usual time is at most an hour into the period. The job stays late until it runs again or
is removed, but does not count as late while it is paused. A period that fails when it is caught up
counts as failed until it is repaired, or a period that began after the failure has succeeded. A run
is overlong if it lasts longer than its period, or more than ten minutes and twice as long as any
recent success. With `once --max-hold`, that is the limit.

Examples:
  # List all jobs, or those below backups/
  lockctl jobs
  lockctl jobs backups/

  # Show the history of a job
  lockctl jobs nightly

  # Exit with 1 if a job is late, hangs or has failed
  lockctl jobs --late --failed

  # Let the callers skip a job for two days
  lockctl jobs nightly --pause --for 2d --reason 'database migration'

  # Remove a job that is no longer scheduled
  lockctl jobs nightly --remove

Exit codes:
  0    Success, also if the list is empty
  1    --late, --failed: at least one job matches; NAME: there is no such job
  124  Timeout, or the list lacks the jobs of a Raft group that is unavailable
  125  Other failure, such as --late or --failed without any job to check

JSON output:
  One line for each job, with the fields of `lockctl status`, health (ok, late, overlong or failed),
  due_ms, late_ms (null if it is on time), pause (null if it is not paused), failed_periods_ms
  (if periods have failed when they were caught up) and refuses_former_schedule (if it is true).
  --remove prints name and existed; --pause and --resume print name, paused and until_ms.)";

struct JobFilter {
  bool late = false, failed = false;

  bool is_set() const { return late || failed; }
  bool accepts(const lock::Job& job, std::int64_t now) const {
    const auto health = lock::health_of(job, now);
    return !is_set() || (late && health.late) || (failed && (health.has_failed || health.is_overlong));
  }
};

struct JobsQuery {
  std::string name;  // or the prefix
  JobFilter filter;
  lock::Consistency consistency;
};

std::string next_cell(const lock::Job& job, const lock::JobHealth& health, std::int64_t now) {
  if (const auto* running = job.running())
    return (health.is_overlong ? "overlong, running for " : "running for ") + length_text(running->duration);
  if (health.is_paused) return "paused";
  if (health.is_retrying) return "retry";
  return health.due > now ? relative_time_text(health.due, now) : "due";
}

std::vector<std::string> job_cells(const Global& global, const lock::NameView& view, std::int64_t now) {
  const auto& job = *view.job;
  const auto* running = job.running();
  const auto* last = job.result ? &*job.result : running;
  const auto health = lock::health_of(job, now);
  const auto earlier = earlier_failures_text(job, health);
  return {global.short_name(view.name),
          (last ? run_result_text(*last) : "no run yet") + (earlier.empty() ? "" : "; " + earlier) +
              (health.refuses_callers ? "; refuses a former schedule" : ""),
          last ? relative_time_text(last->started, now) : "-",
          last ? length_text(last->duration) : "-",
          next_cell(job, health, now),
          health.late ? length_text(*health.late) : "-",
          last ? last->who : "-"};
}

int list_jobs(const Global& global, const JobsQuery& query) {
  std::vector<std::vector<std::string>> rows;
  PartialReplies replies;
  const lock::List list{global.full_name(query.name), "", true, lock::NameKind::jobs};
  bool has_jobs = false;
  int code = replies.list(global, list, query.consistency, [&](const lock::NameView& view) {
    has_jobs = true;
    const auto now = unix_now();
    if (!view.job || !query.filter.accepts(*view.job, now)) return;
    rows.push_back(job_cells(global, view, now));
    if (global.output == Output::json) print(json_of_job(global, view, now));
  });
  if (code != cli::kYes) return code;
  if (rows.empty()) {
    print_wildcard_hint(global.quiet, query.name, true);
  } else if (global.output != Output::json) {
    print(cli::table({"NAME", "RESULT", "STARTED", "DURATION", "NEXT", "LATE", "BY"}, rows));
  }
  code = replies.finish(query.filter.is_set() && !rows.empty() ? cli::kNo : cli::kYes, "jobs");
  const bool is_empty_check = code == cli::kYes && query.filter.is_set() && !has_jobs;
  return is_empty_check ? report_empty_check(global, query.name, query.consistency) : code;
}

int report_missing_job(const Global& global, const JobsQuery& query) {
  const lock::Query similar = lock::List{global.full_name(query.name), "", true, lock::NameKind::jobs};
  return request_once(global, {"jobs", similar, {}, query.consistency}, [&](const lock::Reply& reply) -> int {
    const auto* page = base::get_if<lock::Listing>(&reply);
    print_notice(global.quiet, "there is no job " + query.name +
                                   (page && !page->names.empty()
                                        ? "; to list the jobs that begin with it, add --prefix"
                                        : "; `lockctl jobs` lists those that have run under `once --every`"));
    return cli::kNo;
  });
}

int show_job(const Global& global, const JobsQuery& query) {
  const OneShot request{
      "jobs", lock::Query(lock::GetStatus{global.full_name(query.name)}), {}, query.consistency};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    const auto* view = base::get_if<lock::NameView>(&reply);
    if (!view) return unexpected(reply);
    if (!view->job) return report_missing_job(global, query);
    const auto now = unix_now();
    if (!query.filter.accepts(*view->job, now)) return cli::kYes;
    print(global.output == Output::json ? json_of_job(global, *view, now)
                                        : job_history_text(global, *view, now));
    return query.filter.is_set() ? cli::kNo : cli::kYes;
  });
}

int remove_job(const Global& global, const std::string& name) {
  const lock::Operation operation = lock::RemoveJob{global.full_name(name)};
  return request_once(global, {"jobs --remove", operation}, [&](const lock::Reply& reply) -> int {
    const auto* updated = base::get_if<lock::Updated>(&reply);
    if (!updated) return unexpected(reply);
    const bool existed = updated->count > 0;
    if (global.output == Output::json) print(json_object({{"name", name}, {"existed", existed}}));
    print_notice(global.quiet, existed ? "removed job " + name + "; it returns if a machine runs it again"
                                       : "there is no job " + name + "; see `lockctl jobs`");
    return existed ? cli::kYes : cli::kNo;
  });
}

struct JobsFlags {
  std::string name;
  JobFilter filter;
  bool is_prefix = false, remove = false;
  PauseFlags pause;
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    flags.optional_operand("NAME|PREFIX/", name, "Job name, or a prefix that ends in / (default: all jobs)");
    flags.toggle("--prefix", is_prefix, "Treat NAME as a prefix even if it does not end in /");
    flags.toggle("--late", filter.late, "Show only late jobs, and exit with 1 if there is one");
    flags.toggle("--failed", filter.failed,
                 "The same for jobs whose last run failed, was lost or is overlong");
    flags.toggle("--remove,--rm", remove, "Remove the job NAME and its history");
    pause.declare(flags);
    consistency.declare(flags);
  }
  Action read(const Global& global) const {
    const bool is_list = is_prefix || name.empty() || name.ends_with('/');
    const JobsQuery query{name, filter, consistency.read()};
    if (!is_list) read_name(name, global);
    const auto change = pause.read();
    if (!remove && !change)
      return [=] { return is_list ? list_jobs(global, query) : show_job(global, query); };
    const std::string flag = remove ? "--remove" : change->pauses ? "--pause" : "--resume";
    if (remove && change) throw UsageError("--remove cannot be used with --pause or --resume");
    if (is_list) throw UsageError(flag + " needs the name of one job; see `lockctl jobs`");
    if (filter.is_set() || consistency.stale || !consistency.consistency.empty())
      throw UsageError(flag + " cannot be used with --late, --failed, --stale or --consistency");
    if (change) return [=] { return change_pause(global, query.name, *change); };
    return [global, query] { return remove_job(global, query.name); };
  }
};

}  // namespace

Verb jobs_verb() {
  return {.name = "jobs",
          .about = "List scheduled jobs, or show the history of one",
          .help = std::string(kJobsHelp) + "\n" + kConsistencyHelp,
          .declare = declare<JobsFlags>,
          .names_lock = true,
          .aliases = {"job"}};
}

}  // namespace lockctl
