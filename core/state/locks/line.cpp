// Standing in line, and coming to one's turn.
#include <algorithm>

#include "core/api/modes.hpp"
#include "core/base/check.hpp"
#include "core/state/machine.hpp"

namespace lock {

Machine::Locks::const_iterator Machine::use_name(const std::string& name) {
  const auto [at, is_new] = locks_.try_emplace(name);
  if (is_new) count(name, &Usage::locks, 1);
  return at;
}

void Machine::forget_name(Locks::const_iterator at) {
  count(at->first, &Usage::locks, std::uint64_t(0) - 1);
  locks_.erase(at);
}

void Machine::join_line(SessionId id, Sequence sequence, SessionId owner, const Waiting& waiting) {
  for (const Wanted& wanted : waiting.locks) {
    auto at = use_name(wanted.name);
    const bool is_new = locks_.edit(at).queue.insert(
        {waiting.place, id, sequence, owner, wanted.mode, waiting.newest, waiting.once});
    CHECK(is_new);
    count(wanted.name, &Usage::waiters, 1);
  }
  ++waiters_;
  places_ += waiting.locks.size();
}

void Machine::leave_line(const Waiting& waiting) {
  for (const Wanted& wanted : waiting.locks) {
    locks_.edit(wanted.name).queue.remove(waiting.place);
    count(wanted.name, &Usage::waiters, std::uint64_t(0) - 1);
  }
  --waiters_;
  places_ -= waiting.locks.size();
}

void Machine::give_up(const Waiting& waiting, Freed& freed) {
  leave_line(waiting);
  make_way(waiting, freed);
  if (waiting.once) see_to_pending(waiting.locks.front().name);
}

// It has left its place in the line of each name.
void Machine::make_way(const Waiting& waiting, Freed& freed) const {
  for (const Wanted& wanted : waiting.locks) {
    const LockState& lock = locks_.at(wanted.name);
    if (lock.idle() || lets_somebody_pass(lock, wanted.mode, waiting.place)) freed.push_back(wanted.name);
  }
}

// Whether somebody may come to his turn now that a request of this mode has left that place. Only the first
// behind it who could not pass matters: who stands behind him and had to wait for the same still has to wait
// for him, or with him.
bool Machine::lets_somebody_pass(const LockState& lock, const Mode& mode, WaitQueue::Place place) {
  WaitQueue::Counts earlier = lock.queue.counts_before(place);
  const bool counts = base::holds_alternative<Counted>(mode);
  for (const auto* waiter = lock.queue.begin() + lock.queue.ahead_of(place); waiter != lock.queue.end();
       ++waiter) {
    if (counts || !go_together(mode, waiter->mode)) return !lock.is_in_the_way_of(waiter->mode, earlier);
    earlier.add(waiter->mode);
  }
  return false;
}

bool Machine::can_have(const Wanted& wanted, const std::optional<WaitQueue::Place>& place) const {
  const LockState* lock = find_lock(wanted.name);
  if (lock == nullptr) return true;
  const auto earlier = place ? lock->queue.counts_before(*place) : WaitQueue::Counts();
  return !lock->is_in_the_way_of(wanted.mode, earlier);
}

bool Machine::can_have(const Waiting& wish, const std::optional<WaitQueue::Place>& place) const {
  const auto can = [&](const Wanted& wanted) { return can_have(wanted, place); };
  if (wish.any == 0) return std::ranges::all_of(wish.locks, can);
  std::uint32_t found = 0;
  return std::ranges::any_of(wish.locks,
                             [&](const Wanted& wanted) { return can(wanted) && ++found == wish.any; });
}

// Of a pool, the names that it gets.
void Machine::choose(Waiting& wish) const {
  const auto place = is_grantable(wish) ? std::optional(wish.place) : std::nullopt;  // nothing: it barges
  std::vector<Wanted> chosen;
  for (Wanted& wanted : wish.locks) {
    if (chosen.size() < wish.any && can_have(wanted, place)) chosen.push_back(std::move(wanted));
  }
  CHECK(chosen.size() == wish.any);
  std::ranges::sort(chosen, {}, &Wanted::name);
  wish.locks = std::move(chosen);
}

bool Machine::somebody_stands_behind(const Waiting& wish) const {
  return std::any_of(wish.locks.begin(), wish.locks.end(), [&](const Wanted& wanted) {
    const LockState* lock = find_lock(wanted.name);
    return lock != nullptr && !lock->queue.empty() && wish.place < (lock->queue.end() - 1)->place;
  });
}

// The names in their order, so that every replica grants in the same. A grant makes another one possible only
// where it is from a pool: it leaves the lines of the other names.
void Machine::settle(Freed& freed, Applied& out) {
  while (!freed.empty()) {
    std::sort(freed.begin(), freed.end());
    freed.erase(std::unique(freed.begin(), freed.end()), freed.end());
    Freed left;
    for (const auto& name : freed) {
      // Not there: settled by what an earlier name's settling has brought about.
      auto at = locks_.find(name);
      if (at == locks_.end()) continue;
      if (!rest_ && !at->second.queue.empty()) {
        scan(at, left, out);
        at = locks_.find(name);
      }
      if (at->second.idle()) forget_name(at);
    }
    freed = std::move(left);
  }
}

void Machine::forget_idle(const Waiting& wish) {
  for (const Wanted& wanted : wish.locks) {
    const auto at = locks_.find(wanted.name);
    if (at != locks_.end() && at->second.idle()) forget_name(at);
  }
}

// From the first in line to the first that must wait for this very name: all behind him must too.
void Machine::scan(Locks::const_iterator at, Freed& left, Applied& out) {
  // No name comes or goes meanwhile, so this stays where it is.
  const LockState& lock = locks_.edit(at);
  WaitQueue::Counts passed;
  for (std::size_t i = 0; i < lock.queue.size();) {
    const WaitQueue::Waiter waiter = lock.queue.begin()[i];
    if (lock.is_in_the_way_of(waiter.mode, passed)) return;
    const Waiting& waiting = sessions_.at(waiter.session).waiting.at(waiter.sequence);
    if (waiting.locks.size() == 1 || is_grantable(waiting)) {
      grant_waiter(waiter, left, out);
    } else {
      passed.add(waiter.mode);
      ++i;
    }
  }
}

void Machine::grant_waiter(const WaitQueue::Waiter& waiter, Freed& left, Applied& out) {
  Session& session = sessions_.edit(waiter.session);
  auto waiting = session.waiting.extract(waiter.sequence);
  CHECK(!waiting.empty() && waiting.mapped().place == waiter.place);
  leave_line(waiting.mapped());
  const Caller caller{waiter.session, session, waiter.sequence};
  const auto pool = waiting.mapped().any > 0 ? std::optional(waiting.mapped()) : std::nullopt;
  answer_late(waiter.session, waiter.sequence, grant(caller, std::move(waiting.mapped()), true, out), out);
  if (pool) make_way(*pool, left);
}

Granted Machine::grant(const Caller& caller, Waiting wish, bool waited, Applied& out) {
  CHECK(!rest_ && end_of(caller.session) > stamp_);
  last_.token = Token(next_of(last_.token.value));
  CHECK(last_.token < kTokenEnd);
  const Token token = last_.token;
  const HoldEntry entry{caller.id, caller.sequence, wish.detached.has_value()};
  if (wish.any > 0) choose(wish);
  Hold hold{caller.session.owner,
            caller.id,
            caller.session.who,
            std::move(wish.note),
            stamp_,
            std::move(wish.locks),
            {entry},
            {},
            {},
            wish.lock_delay,
            wish.once};
  hold.by = caller.session.by;
  if (wish.detached) {
    hold.detached_end = stamp_ + *wish.detached;
    expiries_.add({*hold.detached_end, Expiry::Kind::hold, token.value});
  }
  if (wish.max_hold) {
    hold.max_end = stamp_ + *wish.max_hold;
    expiries_.add({*hold.max_end, Expiry::Kind::max, token.value});
  }
  count_in_family(hold, true);
  caller.session.entries.try_emplace(caller.sequence, token);
  Granted granted{token, lease_of(hold, caller.session, entry.detached), waited, hold.max_end};
  if (hold.once) granted.attempt = begin_run(caller, hold.locks.front().name, token, wish.terms, out);
  const auto is_counted = [](const Wanted& lock) { return base::holds_alternative<Counted>(lock.mode); };
  if (level_ > base::kLevelFirst && std::ranges::any_of(hold.locks, is_counted))
    hold.slots.assign(hold.locks.size(), kNoSlot);
  for (std::size_t i = 0; i < hold.locks.size(); ++i) {
    const Wanted& wanted = hold.locks[i];
    auto at = use_name(wanted.name);
    LockState& lock = locks_.edit(at);
    if (!hold.slots.empty() && is_counted(wanted)) hold.slots[i] = lock.free_slot();
    lock.holders.push_back({token, hold.owner, wanted.mode, hold.slots.empty() ? kNoSlot : hold.slots[i]});
    out.events.push_back(LockGranted{wanted.name, token, caller.id, hold.who, granted.attempt});
    note_down(wanted.name, AuditWhat::granted, token, hold.who, hold.note, hold.by);
  }
  tell_names(granted, wish.any > 0, hold.locks, hold);
  holds_.try_emplace(token, std::move(hold));
  return granted;
}

// What the request did not say itself of these names.
void Machine::tell_names(Granted& granted, bool of_pool, const std::vector<Wanted>& locks, const Hold& hold) {
  for (const Wanted& wanted : locks) {
    if (of_pool) granted.names.push_back(wanted.name);
    if (hold.slots.empty()) continue;
    const auto at = std::ranges::find(hold.locks, wanted.name, &Wanted::name) - hold.locks.begin();
    const std::uint32_t slot = hold.slots[static_cast<std::size_t>(at)];
    if (slot != kNoSlot) granted.slots.emplace(wanted.name, slot);
  }
}

}  // namespace lock
