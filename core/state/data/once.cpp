// A lock and its record in one.
#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "core/state/machine.hpp"

namespace lock {
namespace {

const char* name_of(OnFail on_fail) {
  return on_fail == OnFail::next ? "next" : "replay";
}

std::optional<Refused> refuse_other_terms(const std::string& name, const OnceTerms& terms,
                                          const OnceTerms& asked, base::Level level) {
  const auto differs = [&](const std::string& what, const std::string& is, const std::string& other) {
    return refusal(Code::once_option_differs, name, what, is, other);
  };
  if (terms.period && terms.period->schedule != asked.period->schedule)
    return differs("schedule", terms.period->schedule, asked.period->schedule);
  if (terms.keep != asked.keep)
    return differs("keep", base::format_duration(terms.keep), base::format_duration(asked.keep));
  if (terms.attempts != asked.attempts)
    return differs("attempts", std::to_string(terms.attempts), std::to_string(asked.attempts));
  if (terms.on_fail != asked.on_fail)
    return differs("on-fail", name_of(terms.on_fail), name_of(asked.on_fail));
  if (terms.input.empty() && !asked.input.empty() && level > base::kLevelFirst)
    return refusal(Code::once_had_no_input, name);
  if (!terms.input.empty() && !asked.input.empty() && terms.input != asked.input)
    return refusal(Code::once_input_differs, name);
  return std::nullopt;
}

OnceTerms terms_of(const Once& request) {
  return {request.keep, request.attempts, request.on_fail, request.input, request.period};
}

// Terms bind those who ask for the same period, or all for none.
bool are_for_one_period(const OnceTerms& a, const OnceTerms& b) {
  return a.period.has_value() == b.period.has_value() && (!a.period || a.period->begins == b.period->begins);
}

// Whether who asks for that is told what is known of the record's period, and runs nothing later.
bool reaches(const OnceTerms& record, const OnceTerms& asked) {
  if (!asked.period) return true;
  return record.period && record.period->begins >= asked.period->begins &&
         record.period->begins <= asked.period->latest;
}

}  // namespace

std::optional<Outcome> Machine::once(const Caller& caller, const Once& request, Applied& out) {
  if (auto refused = refuse_once(request)) return std::move(*refused);
  Waiting wish{{Wanted{request.name, Exclusive{}}}, {}, {}, request.note, {}, Millis(0), false, true, {}};
  if (level_ > base::kLevelFirst) wish.terms = terms_of(request);
  if (auto outcome = outcome_of(request)) return outcome;
  const LockState* lock = find_lock(request.name);
  if (const Holding* holding = lock == nullptr ? nullptr : holding_for(caller, *lock))
    return refusal(Code::holds_as_lock, holding->token.value);
  if (auto refused = refuse_wish(caller, wish)) return std::move(*refused);
  if (auto refused = refuse_over_quota(wish)) return std::move(*refused);
  if (auto refused = refuse_record_over_quota(request.name, 0)) return std::move(*refused);
  if (find_record(request.name) == nullptr && !room_for(request.name, nullptr, 0))
    return no_room_for_records();
  return pursue(caller, std::move(wish), Manner{request.wait, false, &request}, out);
}

std::optional<Refused> Machine::refuse_once(const Once& request) const {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (request.name == kRecoveryRecord) return refusal(Code::reserved_name, request.name);
  if (request.keep < limits_.ttl_min || request.keep > limits_.record_ttl_max) {
    return refusal(Code::bad_keep, limits_.ttl_min, limits_.record_ttl_max);
  }
  if (request.period && (request.period->begins >= request.period->ends ||
                         request.period->schedule.size() > limits_.text_bytes)) {
    return refusal(Code::bad_period, limits_.text_bytes);
  }
  if (request.attempts == 0 || request.attempts > limits_.attempts_max)
    return refusal(Code::bad_attempts, limits_.attempts_max);
  if (request.note.size() > limits_.text_bytes || request.input.size() > limits_.text_bytes) {
    return refusal(Code::once_note_too_long, limits_.text_bytes);
  }
  return std::nullopt;
}

// Where the record decides alone. Nothing: the request is for the lock.
std::optional<Outcome> Machine::outcome_of(const Once& request) {
  const RecordState* record = find_record(request.name);
  if (record == nullptr) return std::nullopt;
  if (!record->once) return refusal(Code::record_not_of_once, request.name);
  const auto asked = terms_of(request);
  const bool is_over = is_finished(record->state);
  if (is_over && (!reaches(*record->once, asked) || is_stale(*record, request.fresh))) return std::nullopt;
  if (are_for_one_period(*record->once, asked)) {
    if (auto refused = refuse_other_terms(request.name, *record->once, asked, level_))
      return std::move(*refused);
  }
  if (!is_over) return std::nullopt;
  touch(request.name);
  return ended_as(request.name, *record);
}

// The first level doesn't tell when a run began: such an outcome counts for half as long.
bool Machine::is_stale(const RecordState& record, Millis fresh) const {
  if (fresh == Millis(0)) return false;
  return record.begun ? time_between(*record.begun, stamp_) > fresh
                      : 2 * time_between(record.written, stamp_) > fresh;
}

OnceOutcome Machine::ended_as(const std::string& name, const RecordState& record) const {
  OnceEnded ended;
  ended.state = record.state;
  ended.code = record.code.value_or(0);
  ended.attempt = static_cast<std::uint32_t>(record.attempt);
  ended.runner = std::string(record.writer.view());
  ended.revision = record.revision;
  return OnceOutcome{name, std::move(ended)};
}

// The caller runs now or waits. What was found of an earlier period gives way, unless it still runs.
void Machine::begin_record(const Caller& caller, const Once& request, Applied& out) {
  if (const RecordState* old = find_record(request.name)) {
    if (!is_finished(old->state) && (old->state == "running" || reaches(*old->once, terms_of(request))))
      return;
  }
  const bool has_room = make_room(request.name, find_record(request.name), 0, out);
  CHECK(has_room);
  RecordState record;
  record.state = "pending";
  record.writer = caller.session.who;
  record.end = stamp_ + request.keep;
  record.once = terms_of(request);
  put_record(request.name, std::move(record), caller.id, out);
}

// `asked`: by whoever runs now. It may have waited for the end of an earlier period's run.
std::uint32_t Machine::begin_run(const Caller& caller, const std::string& name, Token token,
                                 const std::optional<OnceTerms>& asked, Applied& out) {
  RecordState record = *find_record(name);
  if (asked && !reaches(*record.once, *asked)) {
    record.once = asked;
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
  if (level_ > base::kLevelFirst) record.begun = stamp_;
  const auto attempt = static_cast<std::uint32_t>(record.attempt);
  put_record(name, std::move(record), caller.id, out);
  return attempt;
}

// Without an outcome.
void Machine::run_ended(const Hold& hold, SessionId session, Freed& freed, Applied& out) {
  const std::string& name = hold.locks.front().name;
  RecordState record = *find_record(name);
  CHECK(record.once && record.state == "running");
  record.state = record.attempt < record.once->attempts ? "pending" : "lost";
  record.end = stamp_ + record.once->keep;
  put_record(name, std::move(record), session, out);
  conclude(name, freed, out);
}

void Machine::conclude(const std::string& name, Freed& freed, Applied& out) {
  const RecordState& record = *find_record(name);
  if (!is_finished(record.state)) return see_to_pending(name);
  const OnceOutcome outcome = ended_as(name, record);
  const auto terms = *record.once;
  const auto next = later_terms(name, terms);
  auto& queue = locks_.edit(name).queue;
  for (const auto& waiter : queue.take_onces()) {
    auto& waiting = sessions_.edit(waiter.session).waiting;
    const auto& asked = waiting.at(waiter.sequence).terms;
    if (next && asked && !reaches(terms, *asked) && are_for_one_period(*next, *asked)) {
      queue.insert(waiter);
      continue;
    }
    --waiters_;
    --places_;
    count(name, &Usage::waiters, std::uint64_t(0) - 1);
    waiting.erase(waiter.sequence);
    answer_late(waiter.session, waiter.sequence, outcome, out);
  }
  freed.push_back(name);
  if (!next) return;
  RecordState later;
  later.state = "pending";
  later.writer = record.writer;
  later.once = next;
  later.end = stamp_ + next->keep;
  put_record(name, std::move(later), SessionId(), out);
  see_to_pending(name);
}

// Those of the newest period that is waited for and isn't reached. Whoever waits for one between the two has
// missed it.
std::optional<OnceTerms> Machine::later_terms(const std::string& name, const OnceTerms& terms) const {
  std::optional<OnceTerms> newest;
  for (const auto& waiter : locks_.at(name).queue) {
    if (!waiter.once) continue;
    const auto& asked = sessions_.at(waiter.session).waiting.at(waiter.sequence).terms;
    if (!asked || reaches(terms, *asked)) continue;
    if (!newest || asked->period->begins > newest->period->begins) newest = asked;
  }
  return newest;
}

void Machine::see_to_pending(const std::string& name) {
  auto at = records_.find(name);
  if (at == records_.end() || at->second.state != "pending" || !at->second.once) return;
  const LockState* lock = find_lock(name);
  const bool is_waited_for = lock != nullptr && lock->queue.onces() > 0;
  if (is_waited_for != at->second.end.has_value()) return;
  RecordState& record = records_.edit(at);
  const auto expiry_at = [&](LogTime end) {
    return Expiry{end, Expiry::Kind::record, record.revision.value};
  };
  if (is_waited_for) {
    expiries_.remove(expiry_at(*record.end));
    record.end.reset();
  } else {
    record.end = stamp_ + record.once->keep;
    expiries_.add(expiry_at(*record.end), name);
  }
}

Outcome Machine::finish_once(const Caller& caller, const FinishOnce& request, Applied& out) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (request.output.size() > limits_.value_bytes) {
    return refusal(Code::output_too_long, limits_.value_bytes, request.output.size());
  }
  const Hold* hold = find_hold(request.name, request.token);
  if (hold == nullptr) {
    // Who may not run it has no result that is late.
    if (policy_->allows(account_.view(), Right::lock, request.name)) keep_late(caller, request);
    Freed freed;
    let_go(request.token, caller.id, {}, freed);
    settle(freed, out);
    out.events.push_back(StaleTokenRefused{request.name, request.token, caller.id});
    return StaleToken{};
  }
  if (!is_own(hold->by)) return refuse_token(request.token);
  if (!hold->once) return refusal(Code::token_not_of_once);
  const base::Bytes runner = hold->who;
  const std::string by = "released by " + std::string(caller.session.who.view());
  Freed freed;
  forget_taken(caller.session, request.token);
  end_hold(request.token, Ending{EndReason::released, hold->entries.back().session, {}, by, true}, freed, out,
           caller.id);
  RecordState record = *find_record(request.name);
  const bool again =
      request.code != 0 && record.once->on_fail == OnFail::next && record.attempt < record.once->attempts;
  record.state = request.code == 0 ? "done" : again ? "pending" : "failed";
  record.code = request.code;
  record.writer = runner;
  if (!again) {
    // The outcome is kept in any case, if need be without what it printed.
    const bool fits = !refuse_record_over_quota(request.name, request.output.size()) &&
                      make_room(request.name, find_record(request.name), request.output.size(), out);
    record.value = fits ? request.output : base::Bytes();
    record.cut = request.cut || !fits;
  }
  record.end = stamp_ + record.once->keep;
  const OnceFinished finished{record.state, put_record(request.name, std::move(record), caller.id, out)};
  conclude(request.name, freed, out);
  settle(freed, out);
  return finished;
}

void Machine::keep_late(const Caller& caller, const FinishOnce& request) {
  auto at = records_.find(request.name);
  if (at == records_.end()) return;
  auto& late = records_.edit(at).late;
  late.push_back({request.token, request.code, caller.session.who, stamp_});
  if (late.size() > kLateMax) late.erase(late.begin());
}

}  // namespace lock
