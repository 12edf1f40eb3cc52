// What each operation demands of the holds of a name, and what becomes of them.
#include "core/base/overload.hpp"
#include "sim/check/models/lock_attempt.hpp"

namespace check {

namespace {

bool covers(const Hold& hold, const Acquire& op) {
  if (hold.mode_max == Mode::exclusive) return op.mode != Mode::counted;
  return hold.mode_max == op.mode && (op.mode == Mode::shared || hold.limit == op.limit);
}

bool says_no(const Operation& operation) {
  const auto* stood = outcome<Stood>(operation);
  return stood && !stood->yes;
}

}  // namespace

void LockModel::step(const LockModel::State& state, std::uint32_t item, std::int64_t now,
                     std::vector<LockModel::State>& out) const {
  Attempt attempt{*this, state, item, now, out, holds_.at(state[1])};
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
            [](const auto&) {},
        },
        items_[item].operation->op);
}

void LockModel::acquire(Attempt& attempt, const Acquire& op) const {
  if (outcome<NotGranted>(attempt.operation())) return refuse(attempt, op);
  const auto* granted = outcome<Granted>(attempt.operation());
  if (!granted) return enter_unknown(attempt, op);
  if (granted->entries() > 1) return enter(attempt, op, *granted);
  attempt.ok &= granted->token > attempt.state[0];
  attempt.make_room(op, [&](Attempt next) {
    next.grant(granted->token, op);
    next.done();
  });
}

// Who holds it would have entered it again. By who holds the name or keeps it from others, or by who may have
// stood in line for it.
void LockModel::refuse(Attempt& attempt, const Acquire& op) const {
  for (const auto& hold : Holds(attempt.holds)) {
    if (hold.life == Life::live) attempt.end_his(hold.token);
  }
  const bool is_early = may_be_at_first_level(attempt.caller());
  const bool held = std::ranges::any_of(attempt.holds, [&](const Hold& hold) {
    return (hold.life != Life::live && is_early) ||
           !go_together(hold.mode_max, hold.limit, op.mode, op.limit);
  });
  const bool full = op.mode == Mode::counted && attempt.holds.size() >= op.limit;
  const auto before = before_[attempt.number];
  const bool queues = before == Before::who_waits_for_another_name ||
                      (before == Before::who_waits_for_a_holder && !attempt.holds.empty());
  if (held || full || queues || !is_early) {
    attempt.ok &= held || full || queues;
    return attempt.done();
  }
  // One of them may be over by now, and keep the name for its lock delay.
  for (const auto& hold : attempt.holds) {
    if (hold.life != Life::live || !hold.may_owe) continue;
    Attempt next = attempt;
    next.need_not_live(hold.token);
    next.done();
  }
}

void LockModel::enter_unknown(Attempt& attempt, const Acquire& op) const {
  for (std::size_t i = 0; i < attempt.holds.size(); ++i) {
    const Hold& hold = attempt.holds[i];
    const auto lets_in = [&](const Entry& entry) {
      return !entry.gone && may_enter(attempt.caller(), attempt.granted(entry), hold.token);
    };
    if (hold.life != Life::live || !covers(hold, op) || !std::ranges::any_of(hold.entries, lets_in)) continue;
    Attempt next = attempt;
    next.add_entry(next.holds[i], op);
    next.done();
  }
  attempt.make_room(op, [&](const Attempt& room) {
    for (const auto token : tokens_.unknown_after(room.state[0])) {
      Attempt next = room;
      next.grant(token, op);
      next.done();
    }
  });
}

// He is told how many entries there are: of those that may be over so many have ended.
void LockModel::enter(Attempt& attempt, const Acquire& op, const Granted& granted) const {
  const auto* hold = attempt.live(granted.token);
  if (!hold) return;
  const auto stand = static_cast<std::uint64_t>(std::ranges::count(hold->entries, false, &Entry::gone));
  const bool counts = !several_.contains(granted.token);
  if (counts && granted.entries() > stand + 1) return;
  attempt.end_some(*hold, counts ? stand + 1 - granted.entries() : 0, 0, [&](Hold rest) {
    attempt.update_mode(rest);
    const auto lets_in = [&](const Entry& entry) {
      return !entry.gone && may_enter(attempt.caller(), attempt.granted(entry), rest.token);
    };
    if (!covers(rest, op) || !std::ranges::any_of(rest.entries, lets_in)) return;
    Attempt next = attempt;
    *next.find(rest.token) = rest;
    next.add_entry(*next.find(rest.token), op);
    next.done();
  });
}

// All that the caller has; or one detached entry, since its token is all that one needs; or, where he has
// none, one of what he runs under.
void LockModel::release(Attempt& attempt, const Release& op) const {
  if (says_no(attempt.operation())) return release_in_vain(attempt, op);
  attempt.each_past(op.token, [&](const Attempt& now) {
    now.each_meaning(op.token, [&](Attempt next, auto is_meant) {
      next.give_back(op.token, is_meant);
      next.done();
    });
  });
  const auto* hold = attempt.find(op.token);
  const bool stands = hold && (hold->life == Life::live || hold->life == Life::broken);
  if (!stands || !may_be_at_first_level(attempt.caller())) return;
  attempt.erase(op.token);
  attempt.done();
}

// Of a broken hold he has let go already, or never had any part, or his has ended by itself.
void LockModel::need_no_part(Attempt& attempt, Token token) const {
  const auto* hold = attempt.find(token);
  if (!hold || hold->life != Life::broken) return;
  attempt.ok &= std::ranges::none_of(hold->entries, [&](const Entry& entry) {
    return is_his(attempt.caller(), attempt.granted(entry)) && !attempt.may_be_over(entry);
  });
}

void LockModel::release_in_vain(Attempt& attempt, const Release& op) const {
  attempt.need_not_live(op.token);
  need_no_part(attempt, op.token);
  attempt.done();
}

void LockModel::leave(Attempt& attempt, const Leave& op) const {
  const auto* hold = attempt.find(op.token);
  const bool stands = hold && (hold->life == Life::live || hold->life == Life::broken);
  const bool in_vain = says_no(attempt.operation());
  const bool confirms = hold && hold->life == Life::broken;
  // Who leaves a broken hold is told that it is over.
  const bool may_give_back = !attempt.operation().ret || in_vain == confirms;
  for (std::size_t i = 0; stands && may_give_back && i < hold->entries.size(); ++i) {
    const Entry entry = hold->entries[i];
    if (entry.gone || !is_same_session(attempt.caller(), attempt.granted(entry))) continue;
    attempt.each_past(op.token, [&](Attempt next) {
      next.give_back(op.token, [&](const Entry& other) { return other == entry; });
      next.done();
    });
  }
  if (in_vain) leave_in_vain(attempt, op);
}

// The hold is over, or just this entry: by itself, or given back by somebody who runs under its client.
void LockModel::leave_in_vain(Attempt& attempt, const Leave& op) const {
  const auto* hold = attempt.find(op.token);
  const bool broken = hold && hold->life == Life::broken;
  const bool stands = hold && (hold->life == Life::live || broken);
  for (std::size_t i = 0; stands && i < hold->entries.size(); ++i) {
    const Entry& entry = hold->entries[i];
    const bool is_over = broken ? entry.gone : attempt.may_be_over(entry);
    if (!is_over || !is_same_session(attempt.caller(), attempt.granted(entry))) continue;
    Attempt next = attempt;
    auto& rest = *next.find(op.token);
    if (!entry.gone) next.end_entry(rest, i);
    rest.entries.erase(rest.entries.begin() + static_cast<std::ptrdiff_t>(i));
    next.update_mode(rest);
    if (!std::ranges::all_of(rest.entries, &Entry::gone)) next.done();
  }
  attempt.need_not_live(op.token);
  if (!may_be_at_first_level(attempt.caller())) need_no_part(attempt, op.token);
  attempt.done();
}

void LockModel::downgrade(Attempt& attempt, const Downgrade& op) const {
  if (says_no(attempt.operation())) {
    attempt.need_not_live(op.token);
    return attempt.done();
  }
  const auto* hold = attempt.live(op.token);
  if (!hold || hold->mode == Mode::counted) return;
  attempt.each_past(op.token, [&](const Attempt& now) {
    now.each_meaning(op.token, [&](Attempt next, auto is_meant) {
      Hold& weaker = *next.find(op.token);
      for (auto& entry : weaker.entries) entry.weakened |= !entry.gone && is_meant(entry);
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
  if (says_no(attempt.operation())) {
    attempt.need_not_live(op.token);
    return attempt.done();
  }
  auto* hold = attempt.find(op.token);
  // Broken before, and its names wait for its clients: they needn't any more.
  if (!hold || (hold->life != Life::live && !(op.now && hold->life == Life::broken))) return;
  if (op.now) {
    attempt.erase(op.token);
  } else {
    hold->life = Life::broken;
    if (may_be_at_first_level(attempt.caller())) {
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
