#include "core/state/locks/once_record.hpp"

#include <utility>

#include "core/state/data/job_history.hpp"
#include "core/state/data/status_writes.hpp"

namespace lock {
namespace {

// Returns the terms of the newest period that is waited for and that `terms` do not satisfy. A request for a
// period between the two has missed it.
std::optional<OnceTerms> later_terms(const Context& ctx, const std::string& name, const OnceTerms& terms) {
  std::optional<OnceTerms> newest;
  for (const auto& waiter : ctx.locks.names().at(name).queue) {
    if (!waiter.once) continue;
    const auto& requested = ctx.sessions.request_of(waiter).terms;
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

}  // namespace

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

OnceOutcome outcome_of(const std::string& name, const RecordState& record) {
  OnceEnded ended;
  ended.state = record.state;
  ended.code = record.code.value_or(0);
  ended.attempt = static_cast<std::uint32_t>(record.attempt);
  ended.runner = record.writer.view();
  ended.revision = record.revision;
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
  const auto& requested = request.terms;
  RecordState record = ctx.records.rows().at(name);
  if (requested && !satisfies(*record.once, *requested)) {
    record.once = requested;
    record.attempt = 0;
    record.late.clear();
  }
  CHECK(record.once && record.state == "pending" && record.attempt < record.once->attempts);
  record.state = "running";
  record.code.reset();
  record.writer = caller.session.who;
  record.token = record.attempt_token = token;
  ++record.attempt;
  record.end.reset();
  if (!ctx.head.is_first_level()) record.begun = ctx.head.stamp;
  const auto attempt = static_cast<std::uint32_t>(record.attempt);
  if (const auto& period = record.once->period) {
    JobRun run{period->begins, period->ends, request.called_at, {}, "running", {}, attempt, token};
    run.who = caller.session.who.view();
    record_start(ctx, name, *period, std::move(run), has_waited);
  }
  write_record(ctx, name, std::move(record), caller.id);
  return attempt;
}

void abandon_run(Context& ctx, const std::string& name, SessionId session) {
  RecordState record = ctx.records.rows().at(name);
  CHECK(record.once && record.state == "running");
  record.state = record.attempt < record.once->attempts ? "pending" : "lost";
  record.end = ctx.head.stamp + record.once->keep;
  write_record(ctx, name, std::move(record), session);
  conclude_run(ctx, name);
}

void conclude_run(Context& ctx, const std::string& name) {
  const RecordState& record = ctx.records.rows().at(name);
  if (!is_finished(record.state)) return update_pending_expiry(ctx, name);
  const OnceOutcome outcome = outcome_of(name, record);
  const auto next = later_terms(ctx, name, *record.once);
  for (const auto& waiter : ctx.locks.dequeue_onces(name)) {
    auto& waiting = ctx.sessions.edit(waiter.session).waiting;
    const Waiting& request = waiting.at(waiter.sequence);
    const auto& terms = request.terms;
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
