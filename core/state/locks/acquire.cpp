// What a request for locks is answered at once: re-entry, refusals, a grant, a place in line.
#include <algorithm>

#include "core/api/modes.hpp"
#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "core/base/overload.hpp"
#include "core/state/machine.hpp"

namespace lock {
namespace {

Waiting wish_of(const Acquire& request) {
  Waiting wish{request.locks, {}, request.detached, request.note, request.max_hold, request.lock_delay};
  wish.any = request.any;
  if (wish.any == 0) std::ranges::sort(wish.locks, {}, &Wanted::name);
  if (const auto* priority = base::get_if<Priority>(&request.queueing)) wish.place.level = priority->level;
  wish.newest = base::holds_alternative<Newest>(request.queueing);
  return wish;
}

bool are_for_the_same_names(const Waiting& a, const Waiting& b) {
  return a.any == b.any && std::ranges::equal(a.locks, b.locks, {}, &Wanted::name, &Wanted::name);
}

bool share_a_name(const Waiting& a, const Waiting& b) {
  return std::any_of(a.locks.begin(), a.locks.end(), [&](const Wanted& x) {
    return std::any_of(b.locks.begin(), b.locks.end(), [&](const Wanted& y) { return x.name == y.name; });
  });
}

std::optional<std::string> name_given_twice(const std::vector<Wanted>& locks) {
  if (locks.size() < 2) return std::nullopt;
  std::vector<std::string_view> names;
  for (const Wanted& wanted : locks) names.push_back(wanted.name);
  std::ranges::sort(names);
  const auto twice = std::ranges::adjacent_find(names);
  return twice == names.end() ? std::nullopt : std::optional(std::string(*twice));
}

}  // namespace

std::optional<Outcome> Machine::acquire(const Caller& caller, const Acquire& request, Applied& out) {
  if (auto refused = refuse_acquire(request)) return std::move(*refused);
  if (const auto name = name_given_twice(request.locks)) return refusal(Code::name_given_twice, *name);
  Waiting wish = wish_of(request);
  if (auto refused = refuse_over_quota(wish)) return std::move(*refused);
  if (are_unknown(wish) && !rest_ && locks_.size() + wish.locks.size() <= limits_.locks)
    return grant(caller, std::move(wish), false, out);
  if (auto outcome = reenter(caller, wish)) return outcome;
  if (auto refused = refuse_wish(caller, wish)) return std::move(*refused);
  return pursue(caller, std::move(wish),
                Manner{request.wait, base::holds_alternative<Barge>(request.queueing)}, out);
}

// Nobody holds, awaits or blocks any of them: the common case, which need look no further.
bool Machine::are_unknown(const Waiting& wish) const {
  return std::none_of(wish.locks.begin(), wish.locks.end(),
                      [&](const Wanted& wanted) { return locks_.contains(wanted.name); });
}

std::optional<Refused> Machine::refuse_acquire(const Acquire& request) const {
  if (auto refused = refuse_count(request)) return refused;
  for (const Wanted& wanted : request.locks) {
    if (const auto name = check_name(wanted.name); !name) return name.failure();
    const auto* counted = base::get_if<Counted>(&wanted.mode);
    if (counted != nullptr && counted->limit == 0) return refusal(Code::zero_limit, wanted.name);
  }
  if (request.note.size() > limits_.text_bytes) return refusal(Code::note_too_long, limits_.text_bytes);
  if (request.detached && (*request.detached < limits_.ttl_min || *request.detached > limits_.ttl_max))
    return refusal(Code::bad_lease, limits_.ttl_min, limits_.ttl_max);
  if (request.max_hold && (*request.max_hold < limits_.ttl_min || *request.max_hold > limits_.record_ttl_max))
    return refusal(Code::bad_max_hold, limits_.ttl_min, limits_.record_ttl_max);
  if (request.lock_delay < Millis(0) || request.lock_delay > limits_.lock_delay_max)
    return refusal(Code::bad_lock_delay, limits_.lock_delay_max);
  return std::nullopt;
}

std::optional<Refused> Machine::refuse_count(const Acquire& request) const {
  const auto& locks = request.locks;
  const std::uint32_t any = request.any;
  if (any == 0 && !locks.empty() && locks.size() <= limits_.names_per_request) return std::nullopt;
  if (any == 0) return refusal(Code::bad_name_count, limits_.names_per_request);
  if (locks.size() > limits_.names_per_pool) return refusal(Code::pool_too_large, limits_.names_per_pool);
  if (any >= locks.size()) {
    return refusal(Code::pool_too_small, any, locks.size());
  }
  if (any > limits_.names_per_request) {
    return refusal(Code::pool_share_too_large, limits_.names_per_request);
  }
  return std::nullopt;
}

// Of a pool, those that the hold has which the first of them is held by.
Waiting Machine::held_of_pool(const Caller& caller, const Waiting& wish) const {
  Waiting held = wish;
  held.locks.clear();
  std::optional<Token> token;
  for (const Wanted& wanted : wish.locks) {
    const LockState* lock = find_lock(wanted.name);
    const Holding* holding = lock == nullptr ? nullptr : holding_for(caller, *lock);
    if (holding == nullptr || token.value_or(holding->token) != holding->token) continue;
    token = holding->token;
    if (held.locks.size() < wish.any) held.locks.push_back(wanted);
  }
  std::ranges::sort(held.locks, {}, &Wanted::name);
  return held;
}

// Nothing: neither the caller nor whom it runs under holds any of the names.
std::optional<Outcome> Machine::reenter(const Caller& caller, const Waiting& wish) {
  if (wish.any == 0) return reenter(caller, wish, wish.locks.size());
  const Waiting held = held_of_pool(caller, wish);
  return held.locks.empty() ? std::nullopt : reenter(caller, held, wish.any);
}

// `needed`: so many names are wanted.
std::optional<Outcome> Machine::reenter(const Caller& caller, const Waiting& wish, std::size_t needed) {
  std::optional<Token> token;
  std::size_t held = 0;
  bool by_one = true;
  const Wanted* weak = nullptr;
  const Wanted* upgrade = nullptr;
  for (const Wanted& wanted : wish.locks) {
    const LockState* lock = find_lock(wanted.name);
    const Holding* holding = lock == nullptr ? nullptr : holding_for(caller, *lock);
    if (holding == nullptr) continue;
    ++held;
    by_one = by_one && token.value_or(holding->token) == holding->token;
    token = token.value_or(holding->token);
    if (covers(holding->mode, wanted.mode)) continue;
    weak = &wanted;
    if (upgrade == nullptr && base::holds_alternative<Shared>(holding->mode) &&
        base::holds_alternative<Exclusive>(wanted.mode))
      upgrade = &wanted;
  }
  if (held == 0) return std::nullopt;
  if (held < needed || !by_one) return refusal(Code::holds_some_names, *token);
  const Hold& hold = holds_.at(*token);
  if (hold.once) return refusal(Code::holds_as_once, *token);
  if (upgrade != nullptr)
    return Deadlock{{Deadlock::Link{std::string(caller.session.who.view()), upgrade->name}}};
  if (weak != nullptr) return refusal(Code::holds_in_other_mode, weak->name, *token);
  if (hold.entries.size() >= limits_.entries_per_hold) {
    return refusal(Code::too_many_entries, hold.entries.size(), *token);
  }
  return reentered(caller, wish, *token);
}

Granted Machine::reentered(const Caller& caller, const Waiting& wish, Token token) {
  Hold& hold = holds_.edit(token);
  HoldEntry entry{caller.id, caller.sequence, wish.detached.has_value()};
  if (level_ > base::kLevelFirst) {
    entry.locks = wish.locks;
    if (wish.max_hold) entry.max_end = stamp_ + *wish.max_hold;
    hold.lock_delay = std::max(hold.lock_delay, wish.lock_delay);
  }
  hold.entries.push_back(entry);
  see_to_entry_end(token, hold);
  caller.session.entries.try_emplace(caller.sequence, token);
  if (wish.detached) {
    const LogTime end = stamp_ + *wish.detached;
    if (!hold.detached_end) {
      expiries_.add({end, Expiry::Kind::hold, token.value});
      hold.detached_end = end;
    } else if (end > *hold.detached_end) {
      expiries_.move({*hold.detached_end, Expiry::Kind::hold, token.value}, end);
      hold.detached_end = end;
    }
  }
  for (const Wanted& wanted : wish.locks)
    note_down(wanted.name, AuditWhat::reentered, token, caller.session.who, wish.note);
  Granted granted{token, lease_of(hold, caller.session, entry.detached), false, hold.max_end};
  if (entry.max_end) {
    granted.ends_by = std::min(*entry.max_end, hold.max_end.value_or(*entry.max_end));
    granted.lease.end = std::min(granted.lease.end, *granted.ends_by);
  }
  granted.entries = static_cast<std::uint32_t>(hold.entries.size());
  tell_names(granted, wish.any > 0, wish.locks, hold);
  return granted;
}

// Whether or not it would wait.
std::optional<Refused> Machine::refuse_wish(const Caller& caller, const Waiting& wish) const {
  std::size_t unknown = 0;
  for (const Wanted& wanted : wish.locks) {
    const LockState* lock = find_lock(wanted.name);
    if (lock == nullptr) {
      ++unknown;
      continue;
    }
    const auto* counted = base::get_if<Counted>(&wanted.mode);
    const auto limit = counted == nullptr ? std::nullopt : lock->limit();
    if (limit && *limit != counted->limit) {
      return refusal(Code::limit_differs, wanted.name, *limit, counted->limit);
    }
  }
  if (auto refused = refuse_second_wait(caller, wish)) return refused;
  if (unknown > 0 && locks_.size() + unknown > limits_.locks)
    return refusal(Code::too_many_locks, limits_.locks);
  return std::nullopt;
}

// Who waits for a name waits for it once, and nobody who runs under him waits for it then: what would become
// of the second when the first is granted?
std::optional<Refused> Machine::refuse_second_wait(const Caller& caller, const Waiting& wish) const {
  std::optional<Refused> refused;
  const auto look = [&](SessionId id, const Session& session) {
    for (const auto& [sequence, waiting] : session.waiting) {
      if (!share_a_name(waiting, wish)) continue;
      // That one makes room for this one.
      if (waiting.newest && wish.newest && are_for_the_same_names(waiting, wish)) continue;
      refused = refusal(Code::already_waiting, sequence, id);
      return true;
    }
    return false;
  };
  if (any_session_of(caller.session.owner, look)) return refused;
  for (const SessionId above : caller.session.ancestors) {
    const auto at = sessions_.find(above);
    if (at != sessions_.end() && look(above, at->second)) break;
  }
  return refused;
}

std::optional<Refused> Machine::refuse_line(const Waiting& wish) const {
  // A pool's request stands in so many lines that a few of them weigh as much as all others.
  const bool is_wide = wish.any > 0 && places_ + wish.locks.size() > kPlacesPerWaiter * limits_.waiters;
  if (waiters_ >= limits_.waiters || is_wide) return refusal(Code::too_many_waiters, limits_.waiters);
  for (const Wanted& wanted : wish.locks) {
    const LockState* lock = find_lock(wanted.name);
    if (lock == nullptr || lock->queue.size() < limits_.waiters_per_lock) continue;
    return refusal(Code::wait_queue_full, limits_.waiters_per_lock, wanted.name);
  }
  return refuse_line_over_quota(wish);
}

std::optional<Outcome> Machine::pursue(const Caller& caller, Waiting wish, const Manner& manner,
                                       Applied& out) {
  wish.place.arrival = last_.arrival + 1;
  const bool waits_already = owner_waits(caller);
  const bool is_free =
      !rest_ && (is_grantable(wish) || (manner.barge && !waits_already && is_free_of_holders(wish)));
  // Whoever waits for nothing closes no cycle by what it is granted, and neither does who overtakes nobody.
  if (is_free && !(waits_already && somebody_stands_behind(wish))) {
    if (manner.once != nullptr) begin_record(caller, *manner.once, out);
    return grant(caller, std::move(wish), false, out);
  }
  if (!is_free && !manner.wait) {
    if (rest_ && is_grantable(wish) && level_ == base::kLevelFirst) return resting();
    const Obstacle obstacle = obstacle_of(wish, stamp_);
    return Held{obstacle.holder, obstacle.held_for};
  }
  return stand_in_line(caller, std::move(wish), manner, is_free, out);
}

// With everything as it would be while it waits, so that the search for a cycle sees just that. `is_free`: it
// is granted unless that closes a cycle.
std::optional<Outcome> Machine::stand_in_line(const Caller& caller, Waiting wish, const Manner& manner,
                                              bool is_free, Applied& out) {
  auto superseded = wish.newest && manner.wait ? set_aside(wish) : std::vector<Aside>();
  // The first is the foremost: at the first level the newest waits behind everybody.
  if (!superseded.empty() && level_ > base::kLevelFirst) wish.place = superseded.front().waiter.place;
  is_free = is_free || (!superseded.empty() && !rest_ && is_grantable(wish));
  if (auto refusal = refuse_to_wait(caller, wish, is_free)) {
    for (auto& aside : superseded) put_back(std::move(aside));
    forget_idle(wish);
    return refusal;
  }
  ++last_.arrival;
  if (manner.once != nullptr) begin_record(caller, *manner.once, out);
  std::optional<Outcome> outcome;
  Freed freed;
  if (!superseded.empty()) {
    for (const Wanted& wanted : wish.locks) freed.push_back(wanted.name);
    supersede(superseded, caller, out);
  }
  if (is_free) {
    leave_line(wish);
    caller.session.waiting.erase(caller.sequence);
    // Of a pool, names that it does not get.
    for (const Wanted& wanted : wish.locks) {
      if (wish.any > 0) freed.push_back(wanted.name);
    }
    outcome = grant(caller, std::move(wish), false, out);
  } else if (wish.once) {
    see_to_pending(wish.locks.front().name);
  }
  settle(freed, out);
  return outcome;
}

// Unless it is refused it stands in line, also where it is free.
std::optional<Outcome> Machine::refuse_to_wait(const Caller& caller, const Waiting& wish, bool is_free) {
  if (!is_free) {
    if (auto refused = refuse_line(wish)) return std::move(*refused);
  }
  join_line(caller.id, caller.sequence, caller.session.owner, wish);
  caller.session.waiting.emplace(caller.sequence, wish);
  if (!may_close_a_cycle(caller, wish)) return std::nullopt;
  auto deadlock = find_deadlock(caller);
  if (!deadlock) return std::nullopt;
  leave_line(wish);
  caller.session.waiting.erase(caller.sequence);
  hide_unseen(*deadlock);
  return std::move(*deadlock);
}

std::vector<Machine::Aside> Machine::set_aside(const Waiting& wish) {
  std::vector<Aside> found;
  const LockState* lock = find_lock(wish.locks.front().name);
  if (lock == nullptr || lock->queue.newests() == 0) return found;
  for (const auto& waiter : lock->queue) {
    if (!waiter.newest) continue;
    if (are_for_the_same_names(sessions_.at(waiter.session).waiting.at(waiter.sequence), wish))
      found.push_back({waiter, {}});
  }
  for (auto& aside : found) {
    aside.waiting = sessions_.edit(aside.waiter.session).waiting.extract(aside.waiter.sequence);
    leave_line(aside.waiting.mapped());
  }
  return found;
}

void Machine::put_back(Aside aside) {
  const auto& waiter = aside.waiter;
  join_line(waiter.session, waiter.sequence, waiter.owner, aside.waiting.mapped());
  sessions_.edit(waiter.session).waiting.insert(std::move(aside.waiting));
}

void Machine::supersede(const std::vector<Aside>& superseded, const Caller& by, Applied& out) {
  const std::string who(by.session.who.view());
  for (const auto& aside : superseded) {
    const base::Bytes whose = sessions_.at(aside.waiter.session).who;
    for (const Wanted& wanted : aside.waiting.mapped().locks) {
      out.events.push_back(RequestSuperseded{wanted.name, aside.waiter.session, whose, who});
      note_down(wanted.name, AuditWhat::superseded, Token(), whose, "by " + who);
    }
    answer_late(aside.waiter.session, aside.waiter.sequence, Superseded{who}, out);
  }
}

}  // namespace lock
