#include "core/state/data/job_history.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "core/state/auth/authorization.hpp"
#include "core/state/auth/quota_checks.hpp"
#include "core/state/types/job_clock.hpp"
#include "core/state/types/job_periods.hpp"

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

// A rerun does not mark its entry as running. It changes the entry only if its command ends by itself, and
// that result is final.
void end_period(Job& job, const JobRun& run, const RunEnd& end, const Rules& rules) {
  const PeriodSpan span{run.period_begins, run.period_ends};
  const bool has_result = end.has_result();
  const PeriodEntry* found = find_period(*job.periods, span.begins);
  const bool is_rerun = found == nullptr || found->state != PeriodState::running;
  if (is_rerun && (!has_result || end.reason)) return;
  PeriodEntry& entry = edit_period(*job.periods, span, job.period.latest);
  if (is_rerun) entry.attempts = run.attempt;
  const bool may_retry = !is_rerun && job.options && entry.attempts < job.options->attempts;
  if (end.is_unstarted()) {
    entry.attempts -= std::min<std::uint32_t>(entry.attempts, 1);
    entry.state = end.reason == StopReason::skipped ? PeriodState::overlapped : PeriodState::open;
  } else if (!has_result) {
    entry.state = may_retry ? PeriodState::open : PeriodState::lost;
  } else if (end.code == 0) {
    entry.state = PeriodState::done;
  } else {
    entry.state = may_retry && job.options->on_fail == OnFail::next ? PeriodState::open : PeriodState::failed;
  }
  entry.code = has_result ? *end.code : 0;
  if (entry.state == PeriodState::done) {
    entry.failed_at.reset();
  } else if (rules.keeps_alert_times && run.started >= span.ends && end.reason != StopReason::skipped) {
    entry.failed_at = end_of(run);
  }
}

void keep_error_output(Job& job, std::string_view text) {
  for (JobRun& run : job.runs) run.error_output.clear();
  if (job.result) job.result->error_output.clear();
  job.runs.back().error_output = text.substr(text.size() - std::min(text.size(), kErrorOutputBytes));
}

// The newest period is again that of the last run.
void remove_skipped_run(Job& job) {
  const bool was_newest = job.runs.back().period_begins == job.period.begins;
  job.runs.pop_back();
  if (!was_newest || !job.result) return;
  job.period.begins = job.result->period_begins;
  job.period.ends = job.result->period_ends;
}

void finish_run(Job& job, Millis duration, const RunEnd& end, const Rules& rules) {
  JobRun& run = job.runs.back();
  const PeriodEntry* entry = job.periods ? find_period(*job.periods, run.period_begins) : nullptr;
  const bool keeps_result = entry != nullptr && entry->has_result() && (!end.code || end.reason);
  run.duration = duration;
  if (job.periods) end_period(job, run, end, rules);
  if (end.reason == StopReason::skipped) return remove_skipped_run(job);
  run.warning = end.warning;
  run.code = end.code;
  run.reason = end.reason;
  run.state = !end.code ? "lost" : end.code == 0 ? "done" : "failed";
  if (end.code != 0 && !end.error_output.empty()) keep_error_output(job, end.error_output);
  if (run.period_begins != job.period.begins || keeps_result) return;
  job.result = run;
  if (end.code == 0) job.last_success = end_of(run);
}

JobOptions options_of(const OnceTerms& terms) {
  return {terms.keep, terms.attempts, terms.on_fail, terms.input};
}

// Returns null if there is no job. From level 4, the result has `periods`.
Job* edit_job(Context& ctx, const std::string& name) {
  if (ctx.jobs.find(name) == nullptr) return nullptr;
  Job& job = ctx.jobs.edit(name);
  if (!ctx.head.rules().has_period_table || job.periods) return &job;
  const RecordState* record = ctx.records.find(name);
  job.periods = initial_periods(&job, record, ctx.head.limits.tuning);
  if (record != nullptr && record->once) job.options = options_of(*record->once);
  return &job;
}

std::uint64_t tenure_of(const std::optional<PeriodClaim>& claim) {
  return claim ? claim->tenure : 0;
}

// A recovery can drop a hold and keep the row of its job.
void end_orphaned_run(Context& ctx, const std::string& name, Job& job) {
  const JobRun* run = job.running();
  if (run != nullptr && ctx.locks.find_hold(name, run->token) == nullptr)
    finish_run(job, run->duration, {}, ctx.head.rules());
}

void set_options(Job& job, const RunStart& start, const Rules& rules) {
  const auto& claim = start.request.job()->claim;
  JobOptions options = options_of(start.terms);
  options.max_hold = start.request.max_hold;
  options.retry_delay = start.request.lock_delay;
  if (claim) options.grace = claim->grace;
  if (claim && rules.keeps_alert_times) options.delay_max = claim->delay_max;
  if (!job.options || (claim && !claim->again)) {
    job.options = std::move(options);
  } else if (claim) {
    // These belong to the period and to the run. The rerun's record gets them when it ends.
    job.options->keep = options.keep;
    job.options->input = std::move(options.input);
  } else {
    options.grace = job.options->grace;
    job.options = std::move(options);
  }
}

// An older caller does not state the next period, which is then taken to be as long as this one.
std::int64_t end_of_next(const Period& period, const std::optional<PeriodClaim>& claim) {
  if (claim && claim->next_ends) return *claim->next_ends;
  return 2 * limited_time(period.ends) - limited_time(period.begins);
}

// Call this before the job's period becomes `period`.
void use_schedule(Job& job, const Period& period, const ForJob& request) {
  const bool has_own = request.terms && request.terms->period;
  job.in_use_until = end_of_next(has_own ? *request.terms->period : period, request.claim);
  if (period.schedule == job.period.schedule) return;
  job.refused_until = 0;
  std::erase_if(job.former, [&](const Period& one) { return one.schedule == period.schedule; });
  if (job.former.size() >= kFormerSchedulesMax) job.former.erase(job.former.begin());
  job.former.push_back(job.period);
}

void start_period(Context& ctx, const std::string& name, Job& job, const RunStart& start) {
  const ForJob& request = *start.request.job();
  const PeriodSpan span = span_of(start.period);
  const bool is_rerun = request.claim && request.claim->again;
  const bool has_new_schedule = start.period.schedule != job.period.schedule;
  end_orphaned_run(ctx, name, job);
  if (!job.clock && !start.has_waited && request.terms && request.terms->period)
    observe_clock(job, {*request.terms->period, start.run.started, ctx.head.stamp, start.run.who,
                        tenure_of(request.claim)});
  if (has_new_schedule && !start.is_earlier) {
    const bool skips_overlap = ctx.head.rules().catches_up_only_missed;
    job.periods->since =
        std::min(span.begins, skips_overlap ? job.period.ends : limited_time(job.period.begins) + 1);
    job.resumes = job.overdue = std::nullopt;  // They were periods of the old schedule.
  }
  set_options(job, start, ctx.head.rules());
  PeriodEntry& entry = edit_period(*job.periods, span, start.period.latest);
  // Without a claim, the number of the attempt comes from the record, which may have been replaced.
  const bool continues_entry = !request.claim && (entry.ends == span.ends || !has_new_schedule);
  const auto attempts = continues_entry ? std::max(start.run.attempt, entry.attempts + 1) : start.run.attempt;
  // A caller without a claim can run a period that has a result, and that is a rerun too.
  if (!is_rerun && (request.claim || !entry.has_result()))
    entry = {span.begins, span.ends, 0, attempts, PeriodState::running, false, entry.failed_at};
  if (!entry.has_result()) entry.is_early = is_early(job, span, ctx.head.stamp);
}

}  // namespace

std::optional<Refused> skip_if_paused(Context& ctx, const Waiting& waiting) {
  const std::string& name = waiting.first_name();
  const ForJob& request = *waiting.job();
  const Job* job = request.terms && request.terms->period ? ctx.jobs.find(name) : nullptr;
  if (job == nullptr || !job->pause) return std::nullopt;
  const Period& period = *request.terms->period;
  const auto called_at = limited_time(request.called_at != 0 ? request.called_at : period.begins);
  const auto waited = time_between(request.arrived.value_or(ctx.head.stamp), ctx.head.stamp);
  if (!job->is_paused(called_at + waited.count())) return std::nullopt;
  record_skip(ctx, name, period, PeriodState::paused);
  return refusal(Code::job_paused, name);
}

bool is_paused_now(const State& state, const std::string& name) {
  const Job* job = state.jobs.find(name);
  if (job == nullptr) return false;
  const auto stamp = static_cast<std::int64_t>(state.head.stamp.ms);
  return job->is_paused(job->clock ? limited_time(job->clock->offset) + stamp : job->period.begins);
}

bool may_be_listed(const State& state, const std::string& name) {
  return state.jobs.find(name) != nullptr ||
         (state.jobs.rows().size() < state.head.limits.tuning.jobs && !is_job_over_quota(state, name));
}

const JobPeriods& periods_of(const State& state, const std::string& name, JobPeriods& storage) {
  const Job* job = state.jobs.find(name);
  if (job != nullptr && job->periods) return *job->periods;
  storage = initial_periods(job, state.records.find(name), state.head.limits.tuning);
  return storage;
}

void record_call(Context& ctx, const Caller& caller, const Once& request) {
  Job& job = *edit_job(ctx, request.name);
  end_orphaned_run(ctx, request.name, job);
  if (ctx.head.rules().refuses_former_schedules && request.period->schedule == job.period.schedule)
    job.in_use_until = std::max(job.in_use_until, end_of_next(*request.period, request.claim));
  const auto wall = request.called_at != 0 ? request.called_at : request.period->begins;
  observe_clock(job,
                {*request.period, wall, ctx.head.stamp, caller.session.who.view(), tenure_of(request.claim)});
}

void record_refusal(Job& job, const Once& request, const Refused& refused) {
  if (is_refused_for(kNewerScheduleOption, &refused))
    job.refused_until = std::min(end_of_next(*request.period, request.claim), job.in_use_until);
}

void record_skip(Context& ctx, const std::string& name, const Period& period, PeriodState state) {
  Job* job = edit_job(ctx, name);
  if (job == nullptr || is_forgotten(*job->periods, period.begins)) return;
  PeriodEntry& entry = edit_period(*job->periods, span_of(period), period.latest);
  if (entry.state == PeriodState::open && entry.attempts == 0) entry.state = state;
}

void record_clear(Context& ctx, const std::string& name, const Period& period) {
  Job* job = ctx.head.rules().has_period_table ? edit_job(ctx, name) : nullptr;
  if (job == nullptr) return;
  PeriodEntry& entry = edit_period(*job->periods, span_of(period), period.latest);
  if (entry.state != PeriodState::running) reopen(entry);
}

void record_start(Context& ctx, const std::string& name, RunStart start) {
  if (!ctx.head.rules().has_jobs_and_pools || !may_be_listed(ctx.state, name)) return;
  const Period& period = start.period;
  if (ctx.jobs.find(name) == nullptr) {
    Job first{period};
    if (ctx.head.rules().has_period_table) {
      first.periods = initial_periods(nullptr, ctx.records.find(name), ctx.head.limits.tuning);
      first.periods->since = std::min(first.periods->since, period.begins);
    }
    ctx.jobs.add(name, std::move(first));
  }
  Job& job = *edit_job(ctx, name);
  JobRun& run = start.run;
  if (run.started == 0) run.started = period.begins;
  if (start.has_waited && start.request.job()->arrived && ctx.head.rules().starts_runs_at_grant)
    run.started =
        limited_time(run.started) + time_between(*start.request.job()->arrived, ctx.head.stamp).count();
  if (!job.runs.empty()) {
    if (start.has_waited) run.started = std::max(run.started, end_of(job.runs.back()));
    const auto& claim = start.request.job()->claim;
    const bool has_run = run.attempt == 1 && job.period.begins == period.begins;
    // A claim repeats attempt 1 after a run that did not start or was skipped.
    const JobRun& last = job.runs.back();
    const bool is_first = claim && !claim->again &&
                          (last.reason == StopReason::not_started || last.period_begins != period.begins);
    run.is_rerun = start.is_earlier || (has_run && !is_first);
  }
  if (job.periods) start_period(ctx, name, job, start);
  if (!start.is_earlier && ctx.head.rules().refuses_former_schedules)
    use_schedule(job, period, *start.request.job());
  if (!start.is_earlier) job.period = period;
  append_run(job, std::move(run), ctx.head.limits.tuning);
}

bool record_end(Context& ctx, Token token, const Hold& hold, const RunEnd& end) {
  const std::string& name = hold.locks.front().name;
  const Job* found = ctx.jobs.find(name);
  if (found == nullptr || found->running() == nullptr || found->running()->token != token) return false;
  Job& job = *edit_job(ctx, name);
  const auto begins = job.running()->period_begins;
  finish_run(job, ctx.head.age_of(hold.since, hold.wall_since, ctx.head.stamp), end, ctx.head.rules());
  const PeriodEntry* entry = job.periods ? find_period(*job.periods, begins) : nullptr;
  return entry != nullptr && !entry->has_result();
}

Outcome execute(Context& ctx, const Caller& caller, const RemoveJob& request) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (ctx.jobs.find(request.name) == nullptr) return Updated{0};
  if (const auto& schedule = request.former_schedule; !schedule.empty()) {
    const auto is_named = [&](const Period& one) { return one.schedule == schedule; };
    Job& job = ctx.jobs.edit(request.name);
    if (std::erase_if(job.former, is_named) == 0) return Updated{0};
    job.refused_until = 0;
    ctx.audit(request.name, AuditWhat::job, Token(), caller.session.who, "may change back to " + schedule);
    return Updated{1};
  }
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
  if (hold->is_run()) return refusal(Code::holds_as_once, request.token);
  if (ctx.jobs.find(request.name) == nullptr) return Updated{0};
  Job& job = *edit_job(ctx, request.name);
  if (job.periods) end_orphaned_run(ctx, request.name, job);
  JobRun run{period.begins, period.ends, request.started, {}, {}, {}, 1, request.token};
  run.who = hold->who.view();
  run.is_rerun = true;
  append_run(job, std::move(run), ctx.head.limits.tuning);
  finish_run(job, ctx.head.age_of(hold->since, hold->wall_since, ctx.head.stamp), {request.code},
             ctx.head.rules());
  ctx.audit(request.name, AuditWhat::job, request.token, hold->who,
            "run again with exit code " + std::to_string(request.code));
  return Updated{1};
}

Outcome execute(Context& ctx, const Caller& caller, const PauseJob& request) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  const auto& pause = request.pause;
  if (pause && pause->reason.size() > ctx.head.limits.text_bytes)
    return refusal(Code::bad_pause, ctx.head.limits.text_bytes);
  const Job* found = ctx.jobs.find(request.name);
  if (found == nullptr || (!pause && !found->pause)) return Updated{0};
  Job& job = ctx.jobs.edit(request.name);
  job.pause = pause;
  job.resumes = request.resumes;
  if (request.overdue && ctx.head.rules().keeps_alert_times) job.overdue = request.overdue;
  if (pause) {
    job.pause->who = caller.session.who.view();
    job.pause->by = ctx.head.rules().keeps_pause_accounts ? ctx.account.view() : "";
  }
  const auto reason = pause && !pause->reason.empty() ? ": " + pause->reason : "";
  ctx.audit(request.name, AuditWhat::job, Token(), caller.session.who, pause ? "paused" + reason : "resumed");
  return Updated{1};
}

}  // namespace lock
