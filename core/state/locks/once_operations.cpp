#include "core/state/locks/once_operations.hpp"

#include <utility>

#include "core/state/auth/authorization.hpp"
#include "core/state/auth/quota_checks.hpp"
#include "core/state/data/capacity.hpp"
#include "core/state/data/job_history.hpp"
#include "core/state/data/status_writes.hpp"
#include "core/state/locks/grants.hpp"
#include "core/state/locks/hold_endings.hpp"
#include "core/state/locks/once_record.hpp"
#include "core/state/locks/period_claims.hpp"
#include "core/state/locks/queueing.hpp"
#include "core/state/locks/reentry.hpp"
#include "core/state/types/job_periods.hpp"

namespace lock {
namespace {

std::optional<Refused> refuse_malformed_once(const Once& request, const Limits& limits) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (request.name == kRecoveryRecord) return refusal(Code::reserved_name, request.name);
  if (request.keep < limits.ttl_min || request.keep > limits.record_ttl_max)
    return refusal(Code::bad_keep, limits.ttl_min, limits.record_ttl_max);
  const auto& period = request.period;
  if (period && (period->begins >= period->ends || period->schedule.size() > limits.text_bytes))
    return refusal(Code::bad_period, limits.text_bytes);
  if (request.attempts == 0 || request.attempts > limits.attempts_max)
    return refusal(Code::bad_attempts, limits.attempts_max);
  if (request.note.size() > limits.text_bytes || request.input.size() > limits.text_bytes)
    return refusal(Code::once_note_too_long, limits.text_bytes);
  if (request.claim && (!period || !request.claim->is_valid_for(*period)))
    return refusal(Code::bad_period_claim, kMissedPeriodsMax);
  if (request.max_hold && (*request.max_hold < limits.ttl_min || *request.max_hold > limits.record_ttl_max))
    return refusal(Code::bad_max_hold, limits.ttl_min, limits.record_ttl_max);
  if (request.retry_delay < Millis(0) || request.retry_delay > limits.lock_delay_max)
    return refusal(Code::bad_lock_delay, limits.lock_delay_max);
  return std::nullopt;
}

// Level 1 does not store when a run began, so such an outcome counts as fresh for half as long. The outcome
// of a rerun counts from the end of the run.
bool is_stale(const RecordState& record, Millis fresh, const Header& head) {
  if (fresh == Millis(0)) return false;
  const LogTime now = head.stamp;
  if (head.rules().distinguishes_reruns && is_result_of_rerun(record))
    return time_between(record.written, now) > fresh;
  return record.begun ? time_between(*record.begun, now) > fresh
                      : 2 * time_between(record.written, now) > fresh;
}

// Returns nullopt if the record does not decide, so that the request needs the lock.
std::optional<Outcome> answer_from_record(Context& ctx, const Once& request) {
  const RecordState* record = ctx.records.find(request.name);
  if (record == nullptr) return std::nullopt;
  if (!record->once) return refusal(Code::record_not_of_once, request.name);
  const OnceTerms requested = terms_of(request);
  const bool has_ended = is_finished(record->state);
  if (has_ended && (!satisfies(*record->once, requested) || is_stale(*record, request.fresh, ctx.head)))
    return std::nullopt;
  if (are_for_one_period(*record->once, requested)) {
    if (auto refused = refuse_other_terms(request.name, *record, requested, ctx.head))
      return std::move(*refused);
  }
  if (!has_ended) return std::nullopt;
  OnceOutcome outcome = outcome_of(request.name, *record);
  ctx.records.update(request.name, [&](RecordState& used) { used.touched = ++ctx.head.last.touch; });
  return outcome;
}

// The runner has lost its hold. Its result is only noted, and only if it may run the Once at all.
Outcome finish_late(Context& ctx, const Caller& caller, const FinishOnce& request) {
  if (ctx.records.find(request.name) && ctx.policy().allows(ctx.account.view(), Right::lock, request.name)) {
    ctx.will_change_record(request.name);
    ctx.records.update(request.name, [&](RecordState& record) {
      record.late.push_back(
          {request.token, request.code, caller.session.who, ctx.head.stamp, ctx.head.wall_time()});
      if (record.late.size() > ctx.head.limits.tuning.late_results) record.late.erase(record.late.begin());
    });
  }
  confirm_release(ctx, request.token, caller.id, std::nullopt);
  grant_freed(ctx);  // The order of the events is frozen.
  ctx.out.events.push_back(StaleTokenRefused{request.name, request.token, caller.id});
  return StaleToken{};
}

Waiting waiting_of(const Once& request, const Header& head) {
  Waiting waiting;
  waiting.locks = {{request.name, Exclusive{}}};
  waiting.note = request.note;
  waiting.max_hold = request.max_hold;
  // No caller retries a rerun.
  if (!request.claim || !request.claim->again) waiting.lock_delay = request.retry_delay;
  ForJob job{.claim = request.claim};
  if (head.rules().keeps_run_terms) job.terms = terms_of(request);
  if (head.rules().has_jobs_and_pools) job.called_at = request.called_at;
  if (head.rules().has_period_table && request.period) job.arrived = head.stamp;
  waiting.kind = std::move(job);
  return waiting;
}

// Returns the record in which a rerun stores its result, or nullopt if the record must stay as it is. The
// record has no `begun`; see is_result_of_rerun().
std::optional<RecordState> record_for_rerun(Context& ctx, const std::string& name, Token token) {
  const Job* job = ctx.jobs.find(name);
  const JobRun* run = job != nullptr ? job->running() : nullptr;
  if (run == nullptr || run->token != token || run->period_begins != job->period.begins || !job->options)
    return std::nullopt;
  const PeriodEntry* entry = job->periods ? find_period(*job->periods, run->period_begins) : nullptr;
  if (entry != nullptr && entry->state == PeriodState::running) return std::nullopt;
  const JobOptions& options = *job->options;
  RecordState record;
  record.once = OnceTerms{options.keep, options.attempts, options.on_fail, {}, job->period};
  if (const RecordState* old = ctx.records.find(name)) {
    if (!old->once) return std::nullopt;
    if (are_for_one_period(*old->once, *record.once)) {
      record.once = old->once;
      record.once->keep = options.keep;
    } else if (satisfies(*old->once, *record.once)) {
      return std::nullopt;
    }
  }
  if (!options.input.empty()) record.once->input = options.input;
  if (refuse_record_over_quota(ctx.state, name, 0) || !make_space(ctx, name, 0)) return std::nullopt;
  record.token = record.attempt_token = token;
  record.attempt = 1;
  return record;
}

OnceFinished store_result(Context& ctx, const Caller& caller, const FinishOnce& request, RecordState record,
                          bool may_retry) {
  const bool runs_again = may_retry && request.code != 0 && record.once->on_fail == OnFail::next &&
                          record.attempt < record.once->attempts;
  record.state = request.code == 0 ? "done" : runs_again ? "pending" : "failed";
  record.code = request.code;
  record.warning = base::Bytes(ctx.head.kept_warning(request.warning));
  if (!runs_again) {
    // The outcome is always kept; the output only if it fits.
    const bool fits = !refuse_record_over_quota(ctx.state, request.name, request.output.size()) &&
                      make_space(ctx, request.name, request.output.size());
    record.value = fits ? request.output : base::Bytes();
    record.cut = request.cut || !fits;
  }
  record.end = ctx.head.stamp + record.once->keep;
  OnceFinished finished{record.state, {}};
  finished.is_unlisted =
      ctx.head.rules().has_jobs_and_pools && record.once->period && ctx.jobs.find(request.name) == nullptr;
  finished.revision = write_record(ctx, request.name, std::move(record), caller.id);
  conclude_run(ctx, request.name);
  return finished;
}

// The job's row has the result, unless the job was removed during the run.
OnceFinished finish_without_record(Context& ctx, const FinishOnce& request) {
  answer_waiting_claims(ctx, request.name);
  OnceFinished finished{request.code == 0 ? "done" : "failed", {}, true};
  const Job* job = ctx.jobs.find(request.name);
  if (job == nullptr || !job->periods || job->runs.empty()) return finished;
  finished.is_unlisted = false;
  const PeriodEntry* entry = find_period(*job->periods, job->runs.back().period_begins);
  if (entry != nullptr && !entry->has_result()) finished.state = "pending";
  return finished;
}

std::optional<Outcome> answer_or_enqueue(Context& ctx, const Caller& caller, const Once& request) {
  Waiting waiting = waiting_of(request, ctx.head);
  if (auto outcome = request.claim ? std::nullopt : answer_from_record(ctx, request)) return outcome;
  if (auto outcome = answer_by_job(ctx, waiting)) return outcome;
  if (const Holding* holding = find_reentrant(ctx, caller, request.name))
    return refusal(Code::holds_as_lock, holding->token);
  if (auto refused = refuse_contender(ctx, caller, waiting)) return std::move(*refused);
  if (auto refused = refuse_locks_over_quota(ctx.state, waiting)) return std::move(*refused);
  if (request.claim) {
    auto outcome = grant_or_enqueue(ctx, caller, waiting, {request.wait});
    if (outcome && base::holds_alternative<Held>(*outcome)) give_up_claim(ctx, waiting);
    return outcome;
  }
  if (auto refused = refuse_record_over_quota(ctx.state, request.name, 0)) return std::move(*refused);
  if (!plan_eviction(ctx.state, request.name, 0)) return store_is_full(ctx.state);
  return grant_or_enqueue(ctx, caller, std::move(waiting), {request.wait, false, &request});
}

}  // namespace

std::optional<Outcome> execute(Context& ctx, const Caller& caller, const Once& request) {
  if (auto refused = refuse_malformed_once(request, ctx.head.limits)) return std::move(*refused);
  const Job* job =
      request.period && ctx.head.rules().has_period_table ? ctx.jobs.find(request.name) : nullptr;
  if (job == nullptr) return answer_or_enqueue(ctx, caller, request);
  // The caller's clock can reopen periods, and the decision depends on that. But a refusal undoes that.
  Job before = *job;
  record_call(ctx, caller, request);
  auto outcome = answer_or_enqueue(ctx, caller, request);
  const auto* refused = outcome ? base::get_if<Refused>(&*outcome) : nullptr;
  if (refused == nullptr || refused->code == Code::job_paused) return outcome;
  record_refusal(before, request, *refused);
  ctx.jobs.edit(request.name) = std::move(before);
  return outcome;
}

Outcome execute(Context& ctx, const Caller& caller, const FinishOnce& request) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (request.output.size() > ctx.head.limits.value_bytes)
    return refusal(Code::output_too_long, ctx.head.limits.value_bytes, request.output.size());
  const Hold* hold = ctx.locks.find_hold(request.name, request.token);
  if (hold == nullptr) return finish_late(ctx, caller, request);
  if (!ctx.may_use(hold->by))
    return refuse_foreign_token(ctx, request.name, caller.session.who, request.token);
  if (!hold->is_run()) return refusal(Code::token_not_of_once);
  const bool has_record = hold->once;
  auto record = has_record ? std::optional(ctx.records.rows().at(request.name))
                           : record_for_rerun(ctx, request.name, request.token);
  if (record) record->writer = hold->who;
  const bool keeps_errors = ctx.head.rules().keeps_run_endings;
  record_end(ctx, request.token, *hold,
             {request.code,
              {},
              keeps_errors ? std::string_view(request.error_output) : "",
              ctx.head.kept_warning(request.warning)});
  forget_taken(caller.session, request.token);
  const std::string notice = "released by " + std::string(caller.session.who.view());
  const Hold run = *hold;
  end_hold(ctx, request.token,
           {EndReason::released, run.entries.back().session, {}, notice, caller.id, true});
  auto finished = record ? store_result(ctx, caller, request, std::move(*record), has_record)
                         : finish_without_record(ctx, request);
  if (finished.state == "pending") delay_retry(ctx, request.token, run);
  return finished;
}

}  // namespace lock
