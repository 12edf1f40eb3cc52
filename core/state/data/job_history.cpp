#include "core/state/data/job_history.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "core/state/auth/authorization.hpp"
#include "core/state/auth/quota_checks.hpp"

namespace lock {
namespace {

// The start comes from a client and can be any number.
std::int64_t end_of(const JobRun& run) {
  return std::min(run.started, std::numeric_limits<std::int64_t>::max() - run.duration.count()) +
         run.duration.count();
}

void append_run(Job& job, JobRun run, const Tuning& tuning) {
  job.runs.push_back(std::move(run));
  if (job.runs.size() > tuning.job_runs) job.runs.erase(job.runs.begin());
}

void finish_run(Job& job, Millis duration, std::optional<std::int64_t> code) {
  JobRun& run = job.runs.back();
  run.duration = duration;
  run.code = code;
  run.state = !code ? "lost" : *code == 0 ? "done" : "failed";
  if (run.period_begins != job.period.begins) return;
  job.result = run;
  if (code == 0) job.last_success = end_of(run);
}

}  // namespace

void record_start(Context& ctx, const std::string& name, const Period& period, JobRun run, bool has_waited) {
  if (ctx.head.level < base::kLevelThird) return;
  const Tuning& tuning = ctx.head.limits.tuning;
  if (ctx.jobs.find(name) == nullptr) {
    if (ctx.jobs.rows().size() >= tuning.jobs || is_job_over_quota(ctx.state, name)) return;
    ctx.jobs.add(name, {period});
  }
  Job& job = ctx.jobs.edit(name);
  if (run.started == 0) run.started = period.begins;
  // A late caller can run an earlier period once the record is gone. A period beyond `latest` came from a
  // wrong clock, and is replaced.
  const bool is_earlier = period.begins < job.period.begins && job.period.begins <= period.latest;
  if (!job.runs.empty()) {
    if (has_waited) run.started = std::max(run.started, end_of(job.runs.back()));
    run.is_rerun = is_earlier || (run.attempt == 1 && job.period.begins == period.begins);
  }
  if (!is_earlier) job.period = period;
  append_run(job, std::move(run), tuning);
}

void record_end(Context& ctx, Token token, const Hold& hold, std::optional<std::int64_t> code) {
  const std::string& name = hold.locks.front().name;
  const Job* job = ctx.jobs.find(name);
  if (job == nullptr || job->running() == nullptr || job->running()->token != token) return;
  finish_run(ctx.jobs.edit(name), time_between(hold.since, ctx.head.stamp), code);
}

Outcome execute(Context& ctx, const Caller& caller, const RemoveJob& request) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (ctx.jobs.find(request.name) == nullptr) return Updated{0};
  ctx.jobs.take(request.name);
  // Clients report a record with a schedule as late, because its job may have last run below level 3.
  if (const RecordState* record = ctx.records.find(request.name);
      record && record->once && record->once->period) {
    ctx.will_change_record(request.name);
    ctx.records.update(request.name, [](RecordState& kept) { kept.once->period->schedule.clear(); });
  }
  ctx.audit(request.name, AuditWhat::job, Token(), caller.session.who, "removed");
  return Updated{1};
}

Outcome execute(Context& ctx, const Caller& caller, const ReportRun& request) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  const Period& period = request.period;
  if (period.begins >= period.ends) return refusal(Code::bad_period, ctx.head.limits.text_bytes);
  const Hold* hold = ctx.locks.find_hold(request.name, request.token);
  if (hold == nullptr) return StaleToken{};
  if (!ctx.may_use(hold->by))
    return refuse_foreign_token(ctx, request.name, caller.session.who, request.token);
  if (hold->once) return refusal(Code::holds_as_once, request.token);
  if (ctx.jobs.find(request.name) == nullptr) return Updated{0};
  Job& job = ctx.jobs.edit(request.name);
  JobRun run{period.begins, period.ends, request.started, {}, {}, {}, 1, request.token};
  run.who = hold->who.view();
  run.is_rerun = true;
  append_run(job, std::move(run), ctx.head.limits.tuning);
  finish_run(job, time_between(hold->since, ctx.head.stamp), request.code);
  ctx.audit(request.name, AuditWhat::job, request.token, hold->who,
            "run again with exit code " + std::to_string(request.code));
  return Updated{1};
}

}  // namespace lock
