// The preconditions and effects of each operation on the holds of a name.
#include "core/base/overload.hpp"
#include "sim/check/models/lock_attempt.hpp"

namespace check {

namespace {

bool covers(const Hold& hold, const Acquire& op) {
  if (hold.mode_max == Mode::exclusive) return op.mode != Mode::counted;
  return hold.mode_max == op.mode && (op.mode == Mode::shared || hold.limit == op.limit);
}

}  // namespace

void LockModel::step(const LockModel::State& state, std::uint32_t item, std::int64_t now,
                     std::vector<LockModel::State>& out) const {
  Attempt attempt{*this, state, item, now, out, holds_.at(state[1]), jobs_.at(state[4])};
  if (items_[item].indirect) return apply_indirect(attempt);
  apply(attempt);
  if (may_block_jobs_ && !job_waiters_.empty())
    apply_after_waiters({*this, state, item, now, out, holds_.at(state[1]), jobs_.at(state[4])});
}

void LockModel::apply(Attempt& attempt) const {
  visit(base::Overload{
            [&](const Acquire& o) { acquire(attempt, o); },
            [&](const Release& o) { release(attempt, o); },
            [&](const Renew& o) { ask(attempt, o.token); },
            [&](const CheckHold& o) { ask(attempt, o.token); },
            [&](const StatusSet& o) { set(attempt, o); },
            [&](const StatusClear& o) { clear(attempt, o); },
            [&](const StatusGet&) { get(attempt); },
            [&](const Leave& o) { leave(attempt, o); },
            [&](const Downgrade& o) { downgrade(attempt, o); },
            [&](const Break& o) { break_hold(attempt, o); },
            [&](const Once& o) { once(attempt, o); },
            [&](const OnceFinish& o) { finish(attempt, o); },
            [](const auto&) {},
        },
        attempt.operation().op);
}

// An entry for other names of the hold may keep this name too, but does not have to. It is modeled as an
// entry that may end at any time.
void LockModel::apply_indirect(Attempt& attempt) const {
  const Operation& operation = attempt.operation();
  if (const auto* op = get_if<Acquire>(&operation.op)) {
    const auto token = granted_token(operation);
    if (token && !attempt.live(*token)) return attempt.done();
    for (std::size_t i = 0; i < attempt.holds.size(); ++i) {
      const Hold& hold = attempt.holds[i];
      if (token ? hold.token != *token : !attempt.may_enter(hold)) continue;
      Attempt next = attempt;
      next.add_entry(next.holds[i], *op);
      next.done();
    }
    return;
  }
  if (const auto* late = get_if<OnceFinish>(&operation.op)) {
    if (!attempt.caller().is_optional()) Attempt(attempt).done();
    if (!attempt.live(late->token)) apply(attempt);
    return;
  }
  const auto* hold = attempt.live(*ended_by(operation));
  const auto is_indirect = [&](const Entry& entry) { return attempt.granted(entry).indirect; };
  const bool may_miss_this_name = !hold || std::ranges::any_of(hold->entries, is_indirect);
  if (may_miss_this_name && !attempt.caller().is_optional()) Attempt(attempt).done();
  apply(attempt);
}

void LockModel::acquire(Attempt& attempt, const Acquire& op) const {
  if (outcome<NotGranted>(attempt.operation())) return refuse(attempt, op);
  const auto* granted = outcome<Granted>(attempt.operation());
  if (!granted) return enter_unknown(attempt, op);
  if (granted->entries() > 1) return enter(attempt, op, *granted);
  attempt.ok &= granted->token > attempt.state[0];
  attempt.end_conflicting_holds(op, [&](Attempt next) {
    next.grant(granted->token, op);
    next.done();
  });
}

// A caller that held the name would have re-acquired it. A refusal needs a holder, a lock delay or block, or
// a possible earlier waiter in the queue.
void LockModel::refuse(Attempt& attempt, const Acquire& op) const {
  for (const auto& hold : Holds(attempt.holds)) {
    if (hold.life == Life::live) attempt.end_own_entries(hold.token);
  }
  const bool is_early = may_be_at_first_level(attempt.caller());
  // A block that began at level 1 excludes every mode, also after the level has risen.
  const auto may_block_everybody = [&](const Hold& hold) {
    const auto is_of_first_level = [&](const Entry& entry) {
      return may_be_at_first_level(attempt.granted(entry));
    };
    return is_early || (hold.life == Life::broken ? hold.broken_at_first_level
                                                  : std::ranges::all_of(hold.entries, is_of_first_level));
  };
  const bool held = std::ranges::any_of(attempt.holds, [&](const Hold& hold) {
    return (hold.life != Life::live && may_block_everybody(hold)) ||
           !go_together(hold.mode_max, hold.limit, op.mode, op.limit);
  });
  const bool full = op.mode == Mode::counted && attempt.holds.size() >= op.limit;
  const auto before = before_[attempt.number];
  const bool queues = before == Before::who_waits_for_another_name ||
                      (before == Before::who_waits_for_a_holder && !attempt.holds.empty());
  if (held || full || queues || delayed_from_ <= attempt.now) return attempt.done();
  // One of the holds may have ended and still block the name with its lock delay.
  for (const auto& hold : attempt.holds) {
    if (hold.life != Life::live || !hold.may_owe || !may_block_everybody(hold)) continue;
    Attempt next = attempt;
    next.need_not_live(hold.token);
    next.done();
  }
}

void LockModel::enter_unknown(Attempt& attempt, const Acquire& op) const {
  for (std::size_t i = 0; i < attempt.holds.size(); ++i) {
    const Hold& hold = attempt.holds[i];
    if (!covers(hold, op) || !attempt.may_enter(hold)) continue;
    Attempt next = attempt;
    next.add_entry(next.holds[i], op);
    next.done();
  }
  attempt.end_conflicting_holds(op, [&](const Attempt& cleared) {
    for (const auto token : tokens_.unknown_after(cleared.state[0])) {
      Attempt next = cleared;
      next.grant(token, op);
      next.done();
    }
  });
}

// The reply gives the number of entries, which determines how many of the expirable entries have ended.
void LockModel::enter(Attempt& attempt, const Acquire& op, const Granted& granted) const {
  const auto* hold = attempt.live(granted.token);
  if (!hold) return;
  const auto live_entries =
      static_cast<std::uint64_t>(std::ranges::count(hold->entries, false, &Entry::gone));
  const bool counts = !several_.contains(granted.token);
  if (counts && granted.entries() > live_entries + 1) return;
  attempt.end_some(*hold, counts ? live_entries + 1 - granted.entries() : 0, 0, [&](Hold rest) {
    attempt.update_mode(rest);
    if (!covers(rest, op) || !attempt.may_enter(rest)) return;
    Attempt next = attempt;
    *next.find(rest.token) = rest;
    next.add_entry(*next.find(rest.token), op);
    next.done();
  });
}

// A release removes all of the caller's entries, or one detached entry (for which the token suffices), or, if
// the caller has none, one entry of an ancestor session.
void LockModel::release(Attempt& attempt, const Release& op) const {
  if (has_failed(attempt.operation())) return failed_release(attempt, op);
  attempt.for_each_expiry(op.token, [&](const Attempt& now) {
    now.for_each_selection(op.token, [&](Attempt next, auto is_selected) {
      next.release_entries(op.token, is_selected);
      next.done();
    });
  });
  const auto* hold = attempt.find(op.token);
  const bool exists = hold && (hold->life == Life::live || hold->life == Life::broken);
  if (!exists || !(hold->broken_at_first_level || may_be_at_first_level(attempt.caller()))) return;
  attempt.erase(op.token);
  attempt.done();
}

// Requires that the caller has no entry in a broken hold: it released it, never had one, or it expired.
void LockModel::need_no_part(Attempt& attempt, Token token) const {
  const auto* hold = attempt.find(token);
  if (!hold || hold->life != Life::broken) return;
  attempt.ok &= std::ranges::none_of(hold->entries, [&](const Entry& entry) {
    return is_own_entry(attempt.caller(), attempt.granted(entry)) && !attempt.may_be_over(entry);
  });
}

void LockModel::failed_release(Attempt& attempt, const Release& op) const {
  attempt.need_not_live(op.token);
  need_no_part(attempt, op.token);
  attempt.done();
}

// lockctl records a successful leave for each of its holds when it closes its session. It does not know
// whether a release, a break or the hold's maximum has ended the entry before.
void LockModel::leave(Attempt& attempt, const Leave& op) const {
  const Operation& operation = attempt.operation();
  Attempt ended_before = attempt;
  leave_entry(attempt, op, has_failed(operation));
  if (operation.ret && !has_failed(operation) && is_from_lockctl(operation) && cut_short_.contains(op.token))
    leave_entry(ended_before, op, true);
}

void LockModel::leave_entry(Attempt& attempt, const Leave& op, bool failed) const {
  const auto* hold = attempt.find(op.token);
  const bool exists = hold && (hold->life == Life::live || hold->life == Life::broken);
  const bool confirms = hold && hold->life == Life::broken;
  // A caller that leaves a broken hold gets the reply that the hold has ended. That confirms the break,
  // unless the entry is detached.
  const bool may_release = !attempt.operation().ret || failed == confirms;
  for (std::size_t i = 0; exists && may_release && i < hold->entries.size(); ++i) {
    const Entry entry = hold->entries[i];
    if (entry.gone || !is_same_session(attempt.caller(), attempt.granted(entry))) continue;
    if (confirms && is_detached(attempt.granted(entry))) continue;
    attempt.for_each_expiry(op.token, [&](Attempt next) {
      next.release_entries(op.token, [&](const Entry& other) { return other == entry; });
      next.done();
    });
  }
  if (failed) failed_leave(attempt, op);
}

// Either the hold has ended or only this entry has, by expiry or through a release by a descendant session.
void LockModel::failed_leave(Attempt& attempt, const Leave& op) const {
  const auto* hold = attempt.find(op.token);
  const bool broken = hold && hold->life == Life::broken;
  const bool exists = hold && (hold->life == Life::live || broken);
  for (std::size_t i = 0; exists && i < hold->entries.size(); ++i) {
    const Entry& entry = hold->entries[i];
    if (!is_same_session(attempt.caller(), attempt.granted(entry))) continue;
    if (broken && is_detached(attempt.granted(entry))) Attempt(attempt).done();
    if (!(broken ? entry.gone : attempt.may_be_over(entry))) continue;
    Attempt next = attempt;
    auto& rest = *next.find(op.token);
    if (!entry.gone) next.end_entry(rest, i);
    rest.entries.erase(rest.entries.begin() + static_cast<std::ptrdiff_t>(i));
    next.update_mode(rest);
    if (!std::ranges::all_of(rest.entries, &Entry::gone)) next.done();
  }
  attempt.need_not_live(op.token);
  // Only a release with the token confirms a break of level 1, also after the level has risen.
  const bool confirms = !may_be_at_first_level(attempt.caller()) && !(hold && hold->broken_at_first_level);
  if (confirms) need_no_part(attempt, op.token);
  attempt.done();
}

void LockModel::downgrade(Attempt& attempt, const Downgrade& op) const {
  if (has_failed(attempt.operation())) {
    attempt.need_not_live(op.token);
    return attempt.done();
  }
  const auto* hold = attempt.live(op.token);
  if (!hold || hold->mode == Mode::counted || attempt.is_run(op.token)) return;
  attempt.for_each_expiry(op.token, [&](const Attempt& now) {
    now.for_each_selection(op.token, [&](Attempt next, auto is_selected) {
      Hold& weaker = *next.find(op.token);
      for (auto& entry : weaker.entries) entry.weakened |= !entry.gone && is_selected(entry);
      next.update_mode(weaker);
      next.done();
    });
  });
  if (!may_be_at_first_level(attempt.caller())) return;
  Hold& weaker = *attempt.find(op.token);
  for (auto& entry : weaker.entries) entry.weakened = true;
  weaker.mode = weaker.mode_max = Mode::shared;
  attempt.done();
}

void LockModel::break_hold(Attempt& attempt, const Break& op) const {
  if (has_failed(attempt.operation())) {
    attempt.need_not_live(op.token);
    return attempt.done();
  }
  auto* hold = attempt.find(op.token);
  // An immediate break of an already broken hold ends the wait for its clients.
  if (!hold || (hold->life != Life::live && !(op.now && hold->life == Life::broken))) return;
  if (op.now) {
    attempt.erase(op.token);
  } else {
    attempt.end_life(*hold, Life::broken);
    if (may_be_at_first_level(attempt.caller())) {
      hold->broken_at_first_level = true;
      hold->owed_until = kEver;
      for (auto& entry : hold->entries) entry.delay_ms = 0;
    }
  }
  attempt.done();
}

void LockModel::ask(Attempt& attempt, Token token) const {
  const auto* stood = outcome<Stood>(attempt.operation());
  if (!stood) return;
  stood->yes ? attempt.need_live(token) : attempt.need_not_live(token);
  attempt.done();
}

}  // namespace check
