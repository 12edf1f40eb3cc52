// lockctl jobs: lists the scheduled jobs, shows the history of one, or removes one.
#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/feature_level.hpp"
#include "cli/lockctl/cluster/partial_replies.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/job_history.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kJobsHelp = R"(
A job is a name that has run under `lockctl once --every`. Without NAME, list each job with its last
result, the duration and machine of that run, the next run and its lateness. With NAME, show the
last 20 runs, the missed periods, and the command that runs a period again.

A job is late if its next run has not started after a tenth of the period, or five minutes at most.
It stays in the list, and late, until it runs again or is removed. Jobs need feature level 3.

Examples:
  # List all jobs, or those below backups/
  lockctl jobs
  lockctl jobs backups/

  # Show the history of a job
  lockctl jobs nightly

  # Exit with 1 if a job is late or its last run failed
  lockctl jobs --late --failed

  # Remove a job that is no longer scheduled
  lockctl jobs nightly --remove

Exit codes:
  0    Success, also if the list is empty
  1    --late, --failed: at least one job matches; NAME: there is no such job
  124  Timeout, or the list lacks the jobs of a Raft group that is unavailable
  125  Other failure, such as a missing permission or a feature level below 3

JSON output:
  One line for each job, with the fields of `lockctl status` and late_ms (null if it is on time).
  --remove prints name and existed.)";

struct JobFilter {
  bool late = false, failed = false;

  bool is_set() const { return late || failed; }
  bool accepts(const lock::Job& job, std::int64_t now) const {
    return !is_set() || (late && lock::late_by(job, now)) ||
           (failed && job.result && job.result->state != "done");
  }
};

struct JobsQuery {
  std::string name;  // or the prefix
  JobFilter filter;
  lock::Consistency consistency;
};

std::vector<std::string> job_cells(const Global& global, const lock::NameView& view, std::int64_t now) {
  const auto& job = *view.job;
  const auto* running = job.running();
  const auto* last = job.result ? &*job.result : running;
  const auto late = lock::late_by(job, now);
  return {global.short_name(view.name),
          last ? run_result_text(*last) : "-",
          last ? relative_time_text(last->started, now) : "-",
          last ? length_text(last->duration) : "-",
          running                 ? "running for " + length_text(running->duration)
          : job.period.ends > now ? relative_time_text(job.period.ends, now)
                                  : "due",
          late ? length_text(*late) : "-",
          last ? last->who : "-"};
}

int list_jobs(const Global& global, const JobsQuery& query) {
  if (const int code = require_third_level(global, query.consistency); code != cli::kYes) return code;
  std::vector<std::vector<std::string>> rows;
  PartialReplies replies;
  const lock::List list{global.full_name(query.name), "", true, lock::NameKind::jobs};
  const int code = replies.list(global, list, query.consistency, [&](const lock::NameView& view) {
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
  return replies.finish(query.filter.is_set() && !rows.empty() ? cli::kNo : cli::kYes, "jobs");
}

int report_missing_job(const Global& global, const JobsQuery& query) {
  if (const int code = require_third_level(global, query.consistency); code != cli::kYes) return code;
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
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    flags.optional_operand("NAME|PREFIX/", name, "Job name, or a prefix that ends in / (default: all jobs)");
    flags.toggle("--prefix", is_prefix, "Treat NAME as a prefix even if it does not end in /");
    flags.toggle("--late", filter.late, "Show only late jobs, and exit with 1 if there is one");
    flags.toggle("--failed", filter.failed, "The same for jobs whose last run failed or was lost");
    flags.toggle("--remove,--rm", remove, "Remove the job NAME and its history");
    consistency.declare(flags);
  }
  Action read(const Global& global) const {
    const bool is_list = is_prefix || name.empty() || name.ends_with('/');
    const JobsQuery query{name, filter, consistency.read()};
    if (!is_list) read_name(name, global);
    if (!remove) return [=] { return is_list ? list_jobs(global, query) : show_job(global, query); };
    if (is_list) throw UsageError("--remove needs the name of one job; see `lockctl jobs`");
    if (filter.is_set() || consistency.stale || !consistency.consistency.empty())
      throw UsageError("--remove cannot be used with --late, --failed, --stale or --consistency");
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
