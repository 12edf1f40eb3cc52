#include "sim/check/models/model_once.hpp"

#include <algorithm>
#include <limits>

#include "core/base/overload.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

enum Phase : std::uint64_t {
  none,     // there is no record
  running,  // whoever runs was told so
  untold,   // nobody was told to run: it may end at any time
  pending,  // nobody runs; the next caller does
  ended,    // with the words of an operation
  lost,     // all attempts are used up
};

bool runs(const OnceModel::State& state) {
  return state[1] == running || state[1] == untold;
}

// Whether who asks for that is told what becomes of the record; else it is run anew once nobody runs it.
bool reaches(const Once& record, const Once& asked) {
  if (!asked.period) return true;
  return record.period && record.period->begins >= asked.period->begins &&
         record.period->begins <= asked.period->latest;
}

// The run that it ends for good, or whose client may have: a token, where it names one.
std::optional<Token> ended_run(const Operation& operation) {
  return token_in<OnceFinish, Leave, Release, Break, Expire>(operation.op);
}

}  // namespace

struct OnceModel::Attempt {
  const OnceModel& model;
  OnceModel::State state;
  std::uint32_t item;
  std::int64_t now;
  std::vector<OnceModel::State>& out;
  bool ok = true;

  bool reached(const std::map<Token, std::int64_t>& times) const {
    const auto at = times.find(state[0]);
    return at != times.end() && at->second <= now;
  }
  // Its client may have stopped, and the servers too.
  bool may_end() const { return state[1] == untold || reached(model.ends_); }
  bool may_vanish() const {
    if (reached(model.vanishes_)) return true;
    return !model.vanishes_.contains(state[0]) && model.unknown_vanishes_ && *model.unknown_vanishes_ <= now;
  }
  bool runs_as(Token token) const { return runs(state) && state[0] == token; }

  void end_run() {
    state[1] = model.is_last(state) ? lost : pending;
    write();
  }
  // The record has another revision now, which nobody knows.
  void write() { state[5] &= ~std::uint64_t{1}; }
  void need_revision(Revision revision) {
    const Revision last = state[5] / 2;
    ok &= state[5] % 2 == 1 ? revision == last : revision > last;
    state[5] = revision * 2 + 1;
  }
  void need_run(Token token) { ok &= runs_as(token); }
  void need_no_run() {
    if (!runs(state)) return;
    ok &= may_end();
    end_run();
  }
  void need_no_record() {
    need_no_run();
    if (state[1] == none) return;
    ok &= may_vanish();
    state[1] = none;
  }
  void done() {
    if (ok) out.push_back(state);
  }
};

OnceModel::OnceModel(std::span<const Item> items) : items_(items.begin(), items.end()) {
  keep_ms_ = std::numeric_limits<std::uint64_t>::max();
  for (const auto& item : items_) {
    if (const auto* op = get_if<Once>(&item.operation->op)) keep_ms_ = std::min(keep_ms_, op->keep_ms);
  }
  for (const auto& item : items_) learn(item);
  tokens_.settle();
  for (std::uint32_t i = 0; i < items_.size(); ++i) traits_.push_back(traits_of(i));
}

void OnceModel::learn(const Item& item) {
  const auto note = [](std::map<Token, std::int64_t>& times, Token token, std::int64_t time) {
    const auto known = times.try_emplace(token, time).first;
    known->second = std::min(known->second, time);
  };
  const Operation& operation = *item.operation;
  const auto* expire = get_if<Expire>(&operation.op);
  if (expire) note(ends_, expire->token, item.start());
  const auto* broken = get_if<Break>(&operation.op);
  if (broken && !broken->now && (!operation.ret || outcome<Stood>(operation)->yes))
    note(breaks_, broken->token, item.start());
  if (const auto token = ended_run(operation)) {
    note(vanishes_, *token, after(item.start(), keep_ms_));
    const bool in_vain =
        outcome<StaleToken>(operation) || (outcome<Stood>(operation) && !outcome<Stood>(operation)->yes);
    expire || in_vain ? tokens_.name(*token) : tokens_.see(*token);
  }
  const auto* stood = outcome<Stood>(operation);
  if (const auto* op = get_if<CheckHold>(&operation.op); op && stood)
    stood->yes ? tokens_.see(op->token) : tokens_.name(op->token);
  if (const auto* op = get_if<Renew>(&operation.op); op && stood)
    stood->yes ? tokens_.see(op->token) : tokens_.name(op->token);
  if (const auto* run = outcome<Run>(operation)) tokens_.give(run->token);
  if (const auto* seen = outcome<StatusSeen>(operation)) {
    for (const auto holder : seen->holders) tokens_.see(holder);
    if (seen->record && seen->record->token) tokens_.see(*seen->record->token);
  }
  if (operation.ret || !holds_alternative<Once>(operation.op)) return;
  const auto gone = after(item.start(), keep_ms_);
  unknown_vanishes_ = std::min(unknown_vanishes_.value_or(gone), gone);
}

Traits OnceModel::traits_of(std::uint32_t number) const {
  const Operation& operation = *items_[number].operation;
  const auto* once = get_if<Once>(&operation.op);
  const auto* not_granted = outcome<NotGranted>(operation);
  const auto* stood = outcome<Stood>(operation);
  Traits traits;
  traits.reads = not_granted || outcome<JobOutcome>(operation) || outcome<StaleToken>(operation) ||
                 outcome<StatusSeen>(operation) || (stood && !stood->yes) ||
                 holds_alternative<CheckHold>(operation.op) || holds_alternative<Renew>(operation.op);
  const bool given_up = not_granted && (not_granted->refused || once->wait);
  const bool explains = outcome<JobOutcome>(operation);
  const bool says_nothing = !operation.ret && traits.reads;
  traits.placed = !holds_alternative<Expire>(operation.op) && !given_up && !says_nothing &&
                  !(traits.reads && items_[number].is_optional() && !explains);
  traits.kind = number;
  for (std::uint32_t i = 0; once && !operation.ret && i < number; ++i) {
    if (items_[i].operation->ret || items_[i].operation->op != operation.op) continue;
    traits.kind = i;
    break;
  }
  return traits;
}

const Once& OnceModel::terms(const OnceModel::State& state) const {
  return check::get<Once>(items_[state[3] - 1].operation->op);
}

bool OnceModel::is_last(const OnceModel::State& state) const {
  return state[3] != 0 && state[2] >= terms(state).attempts;
}

void OnceModel::step(const OnceModel::State& state, std::uint32_t item, std::int64_t now,
                     std::vector<OnceModel::State>& out) const {
  Attempt attempt{*this, state, item, now, out};
  const Operation& operation = *items_[item].operation;
  const auto* seen = outcome<StatusSeen>(operation);
  if (holds_alternative<Once>(operation.op)) return once(attempt, operation);
  if (const auto* op = get_if<OnceFinish>(&operation.op)) return finish(attempt, *op, operation);
  if (seen) return get(attempt, *seen);
  if (const auto* op = get_if<CheckHold>(&operation.op)) on_token(attempt, op->token, false, operation);
  if (const auto* op = get_if<Renew>(&operation.op)) on_token(attempt, op->token, false, operation);
  if (const auto token = ended_run(operation)) on_token(attempt, *token, true, operation);
}

void OnceModel::once(Attempt& attempt, const Operation& operation) const {
  if (outcome<NotGranted>(operation)) {
    attempt.ok &= runs(attempt.state) || attempt.state[1] == pending;
    return attempt.done();
  }
  if (const auto* ended = outcome<JobOutcome>(operation)) return told(attempt, *ended);
  if (const auto* granted = outcome<Run>(operation))
    return run(attempt, granted->token, granted->attempt, true);
  for (const auto token : tokens_.unknown_after(attempt.state[0])) {
    run(attempt, token, std::nullopt, false);
  }
}

// The next attempt where the record stands, or the first of a new one where it may be gone.
void OnceModel::run(Attempt attempt, Token token, std::optional<std::uint64_t> number, bool is_told) const {
  if (token <= attempt.state[0]) return;
  const auto begin = [&](Attempt next) {
    next.state[0] = token;
    next.state[1] = is_told ? running : untold;
    next.state[2] += 1;
    next.state[4] = 0;
    next.write();
    next.ok &= !number || *number == next.state[2];
    next.done();
  };
  const auto& asked = check::get<Once>(items_[attempt.item].operation->op);
  const bool gives_way = attempt.state[1] != none && !reaches(terms(attempt.state), asked);
  Attempt fresh = attempt;
  gives_way ? fresh.need_no_run() : fresh.need_no_record();
  fresh.state[2] = 0;
  fresh.state[3] = fresh.item + 1;
  begin(fresh);
  if (attempt.state[1] == none || gives_way) return;
  attempt.need_no_run();
  attempt.ok &= attempt.state[1] == pending;
  begin(attempt);
}

// Who waits for a period that is over before it was run is told the outcome of an earlier one.
bool OnceModel::has_missed_its_period(const Once& asked, std::int64_t now) const {
  return std::ranges::any_of(items_, [&](const Item& item) {
    const auto* other = get_if<Once>(&item.operation->op);
    return other && other->period && other->period->begins > asked.period->begins && item.start() <= now;
  });
}

void OnceModel::told(Attempt& attempt, const JobOutcome& told) const {
  const auto& asked = check::get<Once>(items_[attempt.item].operation->op);
  if (attempt.state[3] != 0 && !reaches(terms(attempt.state), asked))
    attempt.ok &= has_missed_its_period(asked, attempt.now);
  if (told.state == "lost") {
    attempt.need_no_run();
    attempt.ok &= attempt.state[1] == lost && told.attempt == attempt.state[2];
    attempt.need_revision(told.revision);
    return attempt.done();
  }
  attempt.ok &= attempt.state[1] == ended && told.attempt == attempt.state[2];
  attempt.need_revision(told.revision);
  if (!attempt.ok) return;
  const auto& words = check::get<OnceFinish>(items_[attempt.state[4] - 1].operation->op);
  attempt.ok &= told.state == (words.code == 0 ? "done" : "failed") && told.code == words.code;
  attempt.ok &= (told.value == words.value && told.cut == words.cut) || (told.cut && told.value.empty());
  attempt.done();
}

void OnceModel::finish(Attempt& attempt, const OnceFinish& op, const Operation& operation) const {
  if (outcome<StaleToken>(operation)) {
    if (attempt.runs_as(op.token)) attempt.need_no_run();
    return attempt.done();
  }
  attempt.need_run(op.token);
  if (!attempt.ok) return;
  const bool again = op.code != 0 && !terms(attempt.state).replay && !is_last(attempt.state);
  const auto* finished = outcome<Finished>(operation);
  const std::string state = again ? "pending" : op.code == 0 ? "done" : "failed";
  attempt.ok &= !finished || finished->state == state;
  attempt.state[1] = again ? pending : ended;
  attempt.state[4] = again ? 0 : attempt.item + 1;
  attempt.write();
  if (finished) attempt.need_revision(finished->revision);
  attempt.done();
}

void OnceModel::on_token(Attempt& attempt, Token token, bool ends, const Operation& operation) const {
  const auto* stood = outcome<Stood>(operation);
  if (stood && !stood->yes) {
    if (attempt.runs_as(token)) attempt.need_no_run();
    return attempt.done();
  }
  // A broken run blocks its name until its client confirms the break with a release, or a break is forced.
  const auto* broken = get_if<Break>(&operation.op);
  const bool unblocks = holds_alternative<Release>(operation.op) || (broken && broken->now);
  if (unblocks && attempt.state[0] == token && !runs(attempt.state) && attempt.reached(breaks_))
    return attempt.done();
  attempt.need_run(token);
  if (ends && attempt.ok) attempt.end_run();
  attempt.done();
}

void OnceModel::get(Attempt& attempt, const StatusSeen& seen) const {
  if (!seen.record) {
    attempt.need_no_record();
  } else if (seen.record->state == "running") {
    attempt.ok &= runs(attempt.state) && !seen.holders.empty();
  } else {
    attempt.need_no_run();
    const auto phase = attempt.state[1];
    attempt.ok &= seen.record->state == "pending" ? phase == pending
                  : seen.record->state == "lost"  ? phase == lost
                                                  : phase == ended;
    if (!attempt.ok) return;
    if (phase == ended) {
      const auto& words = check::get<OnceFinish>(items_[attempt.state[4] - 1].operation->op);
      attempt.ok &=
          seen.record->state == (words.code == 0 ? "done" : "failed") && seen.record->code == words.code;
      attempt.ok &= seen.record->value == words.value;
    }
  }
  for (const auto holder : seen.holders) attempt.need_run(holder);
  if (seen.holders.empty()) attempt.need_no_run();
  if (seen.record) {
    attempt.need_revision(seen.record->revision);
    attempt.ok &= seen.record->token == attempt.state[0];
  }
  attempt.done();
}

bool OnceModel::fits(const Operation& operation) {
  const auto& ret = operation.ret;
  const auto& op = operation.op;
  if (holds_alternative<Expire>(op)) return !ret;
  if (const auto* once = get_if<Once>(&op)) {
    return once->attempts > 0 && (!ret || outcome<Run>(operation) || outcome<JobOutcome>(operation) ||
                                  outcome<NotGranted>(operation));
  }
  if (holds_alternative<OnceFinish>(op))
    return !ret || outcome<Finished>(operation) || outcome<StaleToken>(operation);
  if (holds_alternative<StatusGet>(op)) return !ret || outcome<StatusSeen>(operation);
  const bool on_hold = holds_alternative<Release>(op) || holds_alternative<Leave>(op) ||
                       holds_alternative<Break>(op) || holds_alternative<CheckHold>(op) ||
                       holds_alternative<Renew>(op);
  return on_hold && (!ret || outcome<Stood>(operation));
}

}  // namespace check
