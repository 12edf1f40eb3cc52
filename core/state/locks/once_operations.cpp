#include "core/state/locks/once_operations.hpp"

#include <utility>

#include "core/base/duration.hpp"
#include "core/state/auth/authorization.hpp"
#include "core/state/auth/quota_checks.hpp"
#include "core/state/data/capacity.hpp"
#include "core/state/data/job_history.hpp"
#include "core/state/data/status_writes.hpp"
#include "core/state/locks/grants.hpp"
#include "core/state/locks/hold_endings.hpp"
#include "core/state/locks/once_record.hpp"
#include "core/state/locks/queueing.hpp"
#include "core/state/locks/reentry.hpp"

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
  return std::nullopt;
}

// All requests for one period must have the same terms.
std::optional<Refused> refuse_other_terms(const std::string& name, const OnceTerms& terms,
                                          const OnceTerms& requested, const Header& head) {
  const auto differs = [&](const char* option, const auto& stored, const auto& other) {
    return refusal(Code::once_option_differs, name, option, stored, other);
  };
  const auto text = [](OnFail on_fail) { return on_fail == OnFail::next ? "next" : "replay"; };
  const bool is_removed_job =
      terms.period && terms.period->schedule.empty() && head.level >= base::kLevelThird;
  if (terms.period && !is_removed_job && terms.period->schedule != requested.period->schedule)
    return differs("schedule", terms.period->schedule, requested.period->schedule);
  // With a period the client derives `keep`, and lockctl and the HTTP API derive different values.
  if (terms.keep != requested.keep && (!terms.period || head.level < base::kLevelThird))
    return differs("keep", base::format_duration(terms.keep), base::format_duration(requested.keep));
  if (terms.attempts != requested.attempts) return differs("attempts", terms.attempts, requested.attempts);
  if (terms.on_fail != requested.on_fail)
    return differs("on-fail", text(terms.on_fail), text(requested.on_fail));
  if (requested.input.empty() || terms.input == requested.input) return std::nullopt;
  if (!terms.input.empty()) return refusal(Code::once_input_differs, name);
  if (!head.is_first_level()) return refusal(Code::once_had_no_input, name);
  return std::nullopt;
}

// Level 1 does not store when a run began, so such an outcome counts as fresh for half as long.
bool is_stale(const RecordState& record, Millis fresh, LogTime now) {
  if (fresh == Millis(0)) return false;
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
  if (has_ended && (!satisfies(*record->once, requested) || is_stale(*record, request.fresh, ctx.head.stamp)))
    return std::nullopt;
  if (are_for_one_period(*record->once, requested)) {
    if (auto refused = refuse_other_terms(request.name, *record->once, requested, ctx.head))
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
      record.late.push_back({request.token, request.code, caller.session.who, ctx.head.stamp});
      if (record.late.size() > ctx.head.limits.tuning.late_results) record.late.erase(record.late.begin());
    });
  }
  confirm_release(ctx, request.token, caller.id, std::nullopt);
  grant_freed(ctx);  // The order of the events is frozen.
  ctx.out.events.push_back(StaleTokenRefused{request.name, request.token, caller.id});
  return StaleToken{};
}

}  // namespace

std::optional<Outcome> execute(Context& ctx, const Caller& caller, const Once& request) {
  if (auto refused = refuse_malformed_once(request, ctx.head.limits)) return std::move(*refused);
  if (auto outcome = answer_from_record(ctx, request)) return outcome;
  if (const Holding* holding = find_reentrant(ctx, caller, request.name))
    return refusal(Code::holds_as_lock, holding->token);
  Waiting waiting;
  waiting.locks = {{request.name, Exclusive{}}};
  waiting.note = request.note;
  waiting.once = true;
  if (!ctx.head.is_first_level()) waiting.terms = terms_of(request);
  if (ctx.head.level >= base::kLevelThird) waiting.called_at = request.called_at;
  if (auto refused = refuse_contender(ctx, caller, waiting)) return std::move(*refused);
  if (auto refused = refuse_locks_over_quota(ctx.state, waiting)) return std::move(*refused);
  if (auto refused = refuse_record_over_quota(ctx.state, request.name, 0)) return std::move(*refused);
  if (!plan_eviction(ctx.state, request.name, 0)) return store_is_full(ctx.state);
  return grant_or_enqueue(ctx, caller, std::move(waiting), {request.wait, false, &request});
}

Outcome execute(Context& ctx, const Caller& caller, const FinishOnce& request) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (request.output.size() > ctx.head.limits.value_bytes)
    return refusal(Code::output_too_long, ctx.head.limits.value_bytes, request.output.size());
  const Hold* hold = ctx.locks.find_hold(request.name, request.token);
  if (hold == nullptr) return finish_late(ctx, caller, request);
  if (!ctx.may_use(hold->by))
    return refuse_foreign_token(ctx, request.name, caller.session.who, request.token);
  if (!hold->once) return refusal(Code::token_not_of_once);
  RecordState record = ctx.records.rows().at(request.name);
  record.writer = hold->who;
  record_end(ctx, request.token, *hold, request.code);
  forget_taken(caller.session, request.token);
  const std::string notice = "released by " + std::string(caller.session.who.view());
  end_hold(ctx, request.token,
           {EndReason::released, hold->entries.back().session, {}, notice, caller.id, true});
  const bool runs_again =
      request.code != 0 && record.once->on_fail == OnFail::next && record.attempt < record.once->attempts;
  record.state = request.code == 0 ? "done" : runs_again ? "pending" : "failed";
  record.code = request.code;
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
      ctx.head.level >= base::kLevelThird && record.once->period && ctx.jobs.find(request.name) == nullptr;
  finished.revision = write_record(ctx, request.name, std::move(record), caller.id);
  conclude_run(ctx, request.name);
  return finished;
}

}  // namespace lock
