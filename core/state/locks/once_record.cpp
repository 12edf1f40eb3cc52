#include "core/state/locks/once_record.hpp"

#include <utility>

#include "core/base/duration.hpp"
#include "core/state/data/job_history.hpp"
#include "core/state/data/status_writes.hpp"
#include "core/state/locks/period_claims.hpp"

namespace lock {
namespace {

// Returns the terms of the newest period that is waited for and that `terms` do not satisfy. A request for a
// period between the two has missed it.
std::optional<OnceTerms> later_terms(const Context& ctx, const std::string& name, const OnceTerms& terms) {
  std::optional<OnceTerms> newest;
  for (const auto& waiter : ctx.locks.names().at(name).queue) {
    if (!waiter.once) continue;
    const auto& requested = ctx.sessions.request_of(waiter).job()->terms;
    if (!requested || satisfies(terms, *requested)) continue;
    if (!newest || requested->period->begins > newest->period->begins) newest = requested;
  }
  return newest;
}

void write_pending(Context& ctx, const std::string& name, const OnceTerms& terms, const base::Bytes& writer,
                   SessionId session) {
  RecordState record;
  record.state = "pending";
  record.writer = writer;
  record.once = terms;
  record.end = ctx.head.stamp + terms.keep;
  write_record(ctx, name, std::move(record), session);
}

// A rerun by hand need not have the options of the job's callers, and none of them retries it.
OnceTerms binding_terms(const RecordState& record, const OnceTerms& requested, const Header& head) {
  OnceTerms terms = *record.once;
  if (!head.rules().distinguishes_reruns || !is_result_of_rerun(record)) return terms;
  terms.attempts = requested.attempts;
  terms.on_fail = requested.on_fail;
  if (terms.input.empty()) terms.input = requested.input;
  return terms;
}

}  // namespace

// Every other run of a period sets `begun` when it starts.
bool is_result_of_rerun(const RecordState& record) {
  return record.once->period && is_finished(record.state) && !record.begun;
}

OnceTerms terms_of(const Once& request) {
  return {request.keep, request.attempts, request.on_fail, request.input, request.period};
}

bool are_for_one_period(const OnceTerms& a, const OnceTerms& b) {
  return a.period.has_value() == b.period.has_value() && (!a.period || a.period->begins == b.period->begins);
}

bool satisfies(const OnceTerms& record, const OnceTerms& requested) {
  if (!requested.period) return true;
  return record.period && record.period->begins >= requested.period->begins &&
         record.period->begins <= requested.period->latest;
}

std::optional<Refused> refuse_other_terms(const std::string& name, const RecordState& record,
                                          const OnceTerms& requested, const Header& head) {
  const OnceTerms terms = binding_terms(record, requested, head);
  const auto differs = [&](const char* option, const auto& stored, const auto& other) {
    return refusal(Code::once_option_differs, name, option, stored, other);
  };
  const auto text = [](OnFail on_fail) { return on_fail == OnFail::next ? "next" : "replay"; };
  const bool is_removed_job =
      terms.period && terms.period->schedule.empty() && head.rules().has_jobs_and_pools;
  if (terms.period && !is_removed_job && terms.period->schedule != requested.period->schedule)
    return differs("schedule", terms.period->schedule, requested.period->schedule);
  // With a period the client derives `keep`, and lockctl and the HTTP API derive different values.
  if (terms.keep != requested.keep && (!terms.period || !head.rules().has_jobs_and_pools))
    return differs("keep", base::format_duration(terms.keep), base::format_duration(requested.keep));
  if (terms.attempts != requested.attempts) return differs("attempts", terms.attempts, requested.attempts);
  if (terms.on_fail != requested.on_fail)
    return differs("on-fail", text(terms.on_fail), text(requested.on_fail));
  if (requested.input.empty() || terms.input == requested.input) return std::nullopt;
  if (!terms.input.empty()) return refusal(Code::once_input_differs, name);
  if (head.rules().keeps_run_terms) return refusal(Code::once_had_no_input, name);
  return std::nullopt;
}

OnceOutcome outcome_of(const std::string& name, const RecordState& record) {
  OnceEnded ended;
  ended.state = record.state;
  ended.code = record.code.value_or(0);
  ended.attempt = static_cast<std::uint32_t>(record.attempt);
  ended.runner = record.writer.view();
  ended.revision = record.revision;
  ended.warning = record.warning;
  return OnceOutcome{name, std::move(ended)};
}

void begin_record(Context& ctx, const Caller& caller, const Once& request) {
  const OnceTerms terms = terms_of(request);
  const RecordState* old = ctx.records.find(request.name);
  if (old != nullptr && !is_finished(old->state) && (old->state == "running" || satisfies(*old->once, terms)))
    return;
  CHECK(make_space(ctx, request.name, 0));
  write_pending(ctx, request.name, terms, caller.session.who, caller.id);
}

std::uint32_t begin_run(Context& ctx, const Caller& caller, const std::string& name, Token token,
                        const Waiting& request, bool has_waited) {
  const auto& requested = request.job()->terms;
  RecordState record = ctx.records.rows().at(name);
  if (requested && !satisfies(*record.once, *requested)) {
    record.once = requested;
    record.attempt = 0;
    record.late.clear();
  }
  CHECK(record.once && record.state == "pending" && record.attempt < record.once->attempts);
  const auto attempt = static_cast<std::uint32_t>(record.attempt + 1);
  if (const auto& period = record.once->period) {
    JobRun run{period->begins, period->ends, request.job()->called_at, {}, "running", {}, attempt, token};
    run.who = caller.session.who.view();
    // A late caller can run an earlier period once the record is gone. A period beyond `latest` came from a
    // wrong clock, and is replaced.
    const Job* job = ctx.jobs.find(name);
    const bool is_earlier =
        job != nullptr && period->begins < job->period.begins && job->period.begins <= period->latest;
    record_start(ctx, name, {*period, std::move(run), request, *record.once, has_waited, is_earlier});
  }
  write_running(ctx, caller, name, std::move(record), token, attempt);
  return attempt;
}

void write_running(Context& ctx, const Caller& caller, const std::string& name, RecordState record,
                   Token token, std::uint32_t attempt) {
  record.state = "running";
  record.code.reset();
  record.warning = {};
  record.writer = caller.session.who;
  record.token = record.attempt_token = token;
  record.attempt = attempt;
  record.end.reset();
  if (ctx.head.rules().keeps_run_terms) record.begun = ctx.head.stamp;
  write_record(ctx, name, std::move(record), caller.id);
}

bool abandon_run(Context& ctx, const std::string& name, SessionId session, const RunEnd& end) {
  RecordState record = ctx.records.rows().at(name);
  CHECK(record.once && record.state == "running");
  if (end.is_unstarted() && --record.attempt == 0) {
    record.token.reset();
    record.attempt_token = Token();
  }
  const bool is_retried =
      record.attempt < record.once->attempts && (!end.has_result() || record.once->on_fail == OnFail::next);
  record.state = is_retried ? "pending" : end.has_result() ? "failed" : "lost";
  record.code = end.code;
  record.warning = base::Bytes(end.warning);
  record.end = ctx.head.stamp + record.once->keep;
  write_record(ctx, name, std::move(record), session);
  conclude_run(ctx, name);
  return is_retried;
}

void conclude_run(Context& ctx, const std::string& name) {
  answer_waiting_claims(ctx, name);
  const RecordState& record = ctx.records.rows().at(name);
  if (!is_finished(record.state)) return update_pending_expiry(ctx, name);
  const OnceOutcome outcome = outcome_of(name, record);
  const auto next = later_terms(ctx, name, *record.once);
  for (const auto& waiter : ctx.locks.dequeue_onces(name)) {
    auto& waiting = ctx.sessions.edit(waiter.session).waiting;
    const Waiting& request = waiting.at(waiter.sequence);
    const auto& terms = request.job()->terms;
    if (next && terms && !satisfies(*record.once, *terms) && are_for_one_period(*next, *terms)) {
      ctx.locks.enqueue(waiter.session, waiter.sequence, waiter.owner, request);
    } else {
      waiting.erase(waiter.sequence);
      ctx.reply_late(waiter.session, waiter.sequence, outcome);
    }
  }
  ctx.freed.push_back(name);
  if (!next) return;
  write_pending(ctx, name, *next, record.writer, SessionId());
  update_pending_expiry(ctx, name);
}

void update_pending_expiry(Context& ctx, const std::string& name) {
  const RecordState* found = ctx.records.find(name);
  if (found == nullptr || found->state != "pending" || !found->once) return;
  const bool is_waited_for = ctx.locks.has_once_waiters(name);
  if (is_waited_for != found->end.has_value()) return;
  ctx.will_change_record(name);
  ctx.records.update(name, [&](RecordState& record) {
    record.end = is_waited_for ? std::nullopt : std::optional(ctx.head.stamp + record.once->keep);
  });
}

}  // namespace lock
