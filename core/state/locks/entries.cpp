// Who enters a hold that stands, and what becomes of it when an entry has gone.
#include <algorithm>

#include "core/api/modes.hpp"
#include "core/base/check.hpp"
#include "core/state/machine.hpp"

namespace lock {

const Holding* Machine::holding_for(const Caller& caller, const LockState& lock) const {
  if (lock.holders.empty()) return nullptr;
  const Session& session = caller.session;
  if (level_ == base::kLevelFirst) return lock.holding_of(session.owner);
  if (const Holding* own = holding_of(caller.id, lock)) return own;
  for (auto above = session.ancestors.rbegin(); above != session.ancestors.rend(); ++above) {
    const Holding* its = holding_of(*above, lock);
    // That session may have been nobody's when this one was opened under it.
    if (its != nullptr && is_own(holds_.at(its->token).by)) return its;
  }
  for (const Token token : session.shown) {
    const Holding* holding = lock.find(token);
    if (holding == nullptr) continue;
    const Hold& hold = holds_.at(token);
    if (hold.detached_end && is_own(hold.by)) return holding;
  }
  return nullptr;
}

// The oldest of several. Of a session that is over nothing is left but detached entries, and those are
// entered by their token.
const Holding* Machine::holding_of(SessionId id, const LockState& lock) const {
  const auto at = sessions_.find(id);
  if (at == sessions_.end()) return nullptr;
  // Either may be long: the session's holds, or those who hold the name.
  const auto& entries = at->second.entries;
  if (entries.size() <= lock.holders.size()) {
    const Holding* first = nullptr;
    for (const auto& [acquire, token] : entries) {
      const Holding* holding = lock.find(token);
      if (holding != nullptr && (first == nullptr || token < first->token)) first = holding;
    }
    return first;
  }
  const auto is_its = [&](const Holding& holding) {
    return std::ranges::any_of(holds_.at(holding.token).entries,
                               [&](const HoldEntry& entry) { return entry.session == id; });
  };
  const auto found = std::ranges::find_if(lock.holders, is_its);
  return found == lock.holders.end() ? nullptr : &*found;
}

Machine::Entries::const_iterator Machine::meant(const Caller& caller, const Entries& entries,
                                                const std::string& name,
                                                const std::optional<DetachedEntry>& entry) const {
  const auto last = [&](auto is_meant) {
    const auto found = std::find_if(entries.rbegin(), entries.rend(), is_meant);
    return found == entries.rend() ? entries.end() : std::prev(found.base());
  };
  if (entry) {
    return last([&](const HoldEntry& one) {
      return one.detached && one.session == entry->session && one.acquire == entry->acquire;
    });
  }
  const auto asked_for_it = [&](const HoldEntry& one) {
    return one.locks.empty() || std::ranges::find(one.locks, name, &Wanted::name) != one.locks.end();
  };
  const auto of = [&](SessionId id) {
    return last([&](const HoldEntry& one) { return one.session == id && asked_for_it(one); });
  };
  const auto detached = last([&](const HoldEntry& one) { return one.detached && asked_for_it(one); });
  if (const auto own = of(caller.id); own != entries.end()) return own;
  if (detached != entries.end()) return detached;
  const auto& ancestors = caller.session.ancestors;
  for (auto above = ancestors.rbegin(); above != ancestors.rend(); ++above) {
    if (const auto its = of(*above); its != entries.end()) return its;
  }
  return entries.end();
}

void Machine::go_on(Token token, Hold& hold, bool clean, Freed& freed, Applied& out) {
  drop_lease(token, hold);
  if (level_ == base::kLevelFirst) return;
  if (!clean && hold.lock_delay > Millis(0)) hold.owed_until = stamp_ + hold.lock_delay;
  see_to_entry_end(token, hold);
  fit(token, hold, freed, out);
}

// To what its entries asked for. One that asked for all keeps it as it is, and so does a lock delay that is
// owed.
void Machine::fit(Token token, Hold& hold, Freed& freed, Applied& out) {
  if (hold.owed_until && *hold.owed_until > stamp_) return;
  if (std::ranges::any_of(hold.entries, [](const HoldEntry& entry) { return entry.locks.empty(); })) return;
  const HoldEntry& last = hold.entries.back();
  std::vector<Wanted> kept;
  std::vector<std::uint32_t> slots;
  for (std::size_t i = 0; i < hold.locks.size(); ++i) {
    Wanted& lock = hold.locks[i];
    const Mode* strongest = nullptr;
    for (const HoldEntry& entry : hold.entries) {
      const auto asked = std::ranges::find(entry.locks, lock.name, &Wanted::name);
      if (asked != entry.locks.end() && (strongest == nullptr || covers(asked->mode, *strongest)))
        strongest = &asked->mode;
    }
    if (strongest == nullptr) {
      leave_name(lock, token, hold, Ending{EndReason::released, last.session, {}, {}}, freed, out);
      continue;
    }
    if (*strongest != lock.mode) {
      lock.mode = *strongest;
      auto& holders = locks_.edit(lock.name).holders;
      std::ranges::find(holders, token, &Holding::token)->mode = lock.mode;
      out.events.push_back(HoldDowngraded{lock.name, token, last.session, hold.who});
      note_down(lock.name, AuditWhat::downgraded, token, hold.who, {});
      freed.push_back(lock.name);
    }
    kept.push_back(std::move(lock));
    if (!hold.slots.empty()) slots.push_back(hold.slots[i]);
  }
  hold.locks = std::move(kept);
  hold.slots = std::move(slots);
}

void Machine::see_to_entry_end(Token token, Hold& hold) {
  std::optional<LogTime> first;
  for (const HoldEntry& entry : hold.entries) {
    if (entry.max_end) first = std::min(*entry.max_end, first.value_or(*entry.max_end));
  }
  if (first == hold.entry_end) return;
  if (hold.entry_end) expiries_.remove({*hold.entry_end, Expiry::Kind::entry, token.value});
  if (first) expiries_.add({*first, Expiry::Kind::entry, token.value});
  hold.entry_end = first;
}

// Those over their own maximum.
void Machine::end_entries(Token token, Freed& freed, Applied& out) {
  Hold& hold = holds_.edit(token);
  hold.entry_end.reset();
  Entries gone;
  std::erase_if(hold.entries, [&](const HoldEntry& entry) {
    if (!entry.max_end || *entry.max_end > stamp_) return false;
    gone.push_back(entry);
    forget_entry(entry);
    return true;
  });
  tell_taken_whole(gone, token, hold, "over its maximum hold");
  if (!hold.entries.empty()) return go_on(token, hold, false, freed, out);
  end_hold(token, Ending{EndReason::over_max, gone.back().session, {}, {}}, freed, out);
}

void Machine::drop_lease(Token token, Hold& hold) {
  const bool any = std::ranges::any_of(hold.entries, [](const HoldEntry& entry) { return entry.detached; });
  if (any || !hold.detached_end) return;
  expiries_.remove({*hold.detached_end, Expiry::Kind::hold, token.value});
  hold.detached_end.reset();
}

void Machine::tell_taken(const HoldEntry& entry, Token token, const std::string& why) {
  auto session = sessions_.find(entry.session);
  if (session == sessions_.end() || entry.detached || why.empty()) return;
  auto& taken = sessions_.edit(session).taken;
  taken.push_back({token, entry.acquire, why});
  if (taken.size() > kTakenMax) taken.erase(taken.begin());
}

void Machine::tell_taken_whole(const Entries& gone, Token token, const Hold& hold, const std::string& why) {
  for (const HoldEntry& entry : gone) {
    const bool has_more =
        std::ranges::find(hold.entries, entry.session, &HoldEntry::session) != hold.entries.end();
    if (!has_more) tell_taken(entry, token, why);
  }
}

void Machine::forget_entry(const HoldEntry& entry) {
  if (auto session = sessions_.find(entry.session); session != sessions_.end())
    sessions_.edit(session).entries.erase(entry.acquire);
}

}  // namespace lock
