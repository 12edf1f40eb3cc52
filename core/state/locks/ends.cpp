// How a hold ends, and what it leaves behind.
#include <algorithm>

#include "core/base/check.hpp"
#include "core/state/machine.hpp"

namespace lock {
namespace {

AuditWhat what_of(EndReason reason) {
  switch (reason) {
    case EndReason::released:
      return AuditWhat::released;
    case EndReason::session_closed:
      return AuditWhat::closed;
    case EndReason::session_expired:
    case EndReason::lease_expired:
      return AuditWhat::expired;
    case EndReason::over_max:
      return AuditWhat::over_max;
    case EndReason::broken:
      return AuditWhat::broken;
  }
  CHECK(!"a reason for an end");
  return AuditWhat::released;
}

// Whoever held it may not know that it is over.
bool is_clean(EndReason reason) {
  return reason == EndReason::released || reason == EndReason::session_closed || reason == EndReason::broken;
}

}  // namespace

Hold Machine::take_hold(Token token) {
  auto at = holds_.find(token);
  CHECK(at != holds_.end());
  Hold hold = std::move(holds_.edit(at));
  holds_.erase(at);
  if (hold.detached_end) expiries_.remove({*hold.detached_end, Expiry::Kind::hold, token.value});
  if (hold.max_end) expiries_.remove({*hold.max_end, Expiry::Kind::max, token.value});
  if (hold.entry_end) expiries_.remove({*hold.entry_end, Expiry::Kind::entry, token.value});
  count_in_family(hold, false);
  for (const HoldEntry& entry : hold.entries) forget_entry(entry);
  return hold;
}

// `knows`: the session that asked for it.
void Machine::end_hold(Token token, const Ending& ending, Freed& freed, Applied& out, SessionId knows) {
  const Hold hold = take_hold(token);
  for (const HoldEntry& entry : hold.entries) {
    if (entry.session != knows) tell_taken(entry, token, ending.taken);
  }
  if (!is_clean(ending.reason) && hold.lock_delay > Millis(0)) {
    block(token, hold, stamp_ + hold.lock_delay, false);
  } else if (ending.reason != EndReason::broken && hold.owed_until && *hold.owed_until > stamp_) {
    block(token, hold, *hold.owed_until, false);
  }
  for (const Wanted& lock : hold.locks) leave_name(lock, token, hold, ending, freed, out);
  if (hold.once && !ending.finished) run_ended(hold, ending.session, freed, out);
}

void Machine::leave_name(const Wanted& lock, Token token, const Hold& hold, const Ending& ending,
                         Freed& freed, Applied& out) {
  auto& holders = locks_.edit(lock.name).holders;
  const auto gone = std::erase_if(holders, [&](const Holding& holding) { return holding.token == token; });
  CHECK(gone == 1);
  out.events.push_back(HoldEnded{lock.name, token, ending.session, ending.reason, hold.who});
  note_down(lock.name, what_of(ending.reason), token, hold.who, ending.why);
  freed.push_back(lock.name);
}

// The names are in `locks_` still.
void Machine::block(Token token, const Hold& hold, LogTime until, bool confirmable) {
  Block block{until, {}, confirmable};
  const bool is_first_level = level_ == base::kLevelFirst;
  if (confirmable && !is_first_level) {
    block.entries = hold.entries;
    block.lock_delay = hold.lock_delay;
    block.owed_until = hold.owed_until;
  }
  for (std::size_t i = 0; i < hold.locks.size(); ++i) {
    const Wanted& lock = hold.locks[i];
    block.names.push_back(lock.name);
    if (!is_first_level) block.modes.push_back(lock.mode);
    auto& blocked = locks_.edit(lock.name).blocked_by;
    blocked.insert(std::ranges::upper_bound(blocked, token, {}, &Blocked::token),
                   Blocked{token, is_first_level ? std::nullopt : std::optional(lock.mode),
                           hold.slots.empty() ? kNoSlot : hold.slots[i]});
  }
  block.slots = hold.slots;
  block.by = hold.by;
  blocks_.try_emplace(token, std::move(block));
  expiries_.add({until, Expiry::Kind::block, token.value});
}

// Its expiry is the caller's to clear.
void Machine::unblock(Token token, Freed& freed) {
  auto at = blocks_.find(token);
  CHECK(at != blocks_.end());
  const Block block = std::move(blocks_.edit(at));
  blocks_.erase(at);
  for (const auto& name : block.names) {
    std::erase_if(locks_.edit(name).blocked_by,
                  [&](const Blocked& blocked) { return blocked.token == token; });
    freed.push_back(name);
  }
}

// Its time has come. An entry that has not let go by then ended as uncleanly as any.
void Machine::unblock_in_time(Token token, Freed& freed) {
  const Block& block = blocks_.at(token);
  LogTime until = block.owed_until.value_or(LogTime());
  if (!block.entries.empty() && block.lock_delay > Millis(0))
    until = std::max(until, block.until + block.lock_delay);
  return until > stamp_ ? block_on(token, until) : unblock(token, freed);
}

void Machine::end_block(Token token, Freed& freed) {
  const Block& block = blocks_.at(token);
  expiries_.remove({block.until, Expiry::Kind::block, token.value});
  const auto owed = block.owed_until;
  return owed && *owed > stamp_ ? block_on(token, *owed) : unblock(token, freed);
}

void Machine::block_on(Token token, LogTime until) {
  Block& block = blocks_.edit(token);
  block.until = until;
  block.confirmable = false;
  block.entries.clear();
  block.lock_delay = Millis(0);
  block.owed_until.reset();
  expiries_.add({until, Expiry::Kind::block, token.value});
}

bool Machine::let_go(Token token, SessionId session, std::optional<Sequence> acquire, Freed& freed) {
  auto at = blocks_.find(token);
  if (at == blocks_.end() || at->second.entries.empty()) return false;
  auto& entries = blocks_.edit(at).entries;
  const auto gone = std::erase_if(entries, [&](const HoldEntry& entry) {
    return entry.session == session && entry.acquire == acquire.value_or(entry.acquire);
  });
  if (entries.empty()) end_block(token, freed);
  return gone > 0;
}

const Hold* Machine::find_hold(const std::string& name, Token token) const {
  const auto at = holds_.find(token);
  if (at == holds_.end()) return nullptr;
  const bool has = std::any_of(at->second.locks.begin(), at->second.locks.end(),
                               [&](const Wanted& lock) { return lock.name == name; });
  return has ? &at->second : nullptr;
}

LogTime Machine::end_of(const Hold& hold) const {
  LogTime end;
  for (const HoldEntry& entry : hold.entries) {
    const LogTime its = entry.detached ? *hold.detached_end : end_of(sessions_.at(entry.session));
    end = std::max(end, std::min(its, entry.max_end.value_or(its)));
  }
  return std::min(end, hold.max_end.value_or(end));
}

LogTime Machine::latest_end_of(const Hold& hold) const {
  LogTime end = end_of(hold);
  for (const HoldEntry& entry : hold.entries) {
    if (entry.detached || !is_remote(entry.session)) continue;
    const LogTime latest = stamp_ + sessions_.at(entry.session).ttl;
    end = std::max(end, std::min(latest, entry.max_end.value_or(latest)));
  }
  return std::min(end, hold.max_end.value_or(end));
}

Lease Machine::lease_of(const Hold& hold, const Session& session, bool detached) const {
  const LogTime end = detached ? *hold.detached_end : end_of(session);
  return Lease{stamp_, std::min(end, hold.max_end.value_or(end))};
}

void Machine::note_down(const std::string& name, AuditWhat what, Token token, const base::Bytes& who,
                        std::string why) {
  note_down(name, what, token, who, std::move(why), account_);
}

void Machine::note_down(const std::string& name, AuditWhat what, Token token, const base::Bytes& who,
                        std::string why, const base::Bytes& by) {
  note_down({name, what, token, who, std::move(why), stamp_, by});
}

void Machine::note_down(AuditRecord record) {
  // Of several groups by their clocks, so that they can be told as one trail.
  const bool has_others = placement_ && placement_->last;
  last_.audit = has_others
                    ? Lane{kGroups, group().value}.next_after(std::max(last_.audit, stamp_.ms * kGroups))
                    : last_.audit + 1;
  audit_.add(last_.audit, std::move(record), limits_.audit_entries);
}

}  // namespace lock
