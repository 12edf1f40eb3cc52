// What is asked about a hold that stands.
#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "core/state/machine.hpp"

namespace lock {

Outcome Machine::release(const Caller& caller, const Release& request, Applied& out) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  forget_taken(caller.session, request.token);
  const Hold* hold = find_hold(request.name, request.token);
  if (hold == nullptr) return release_block(caller, request, out);
  if (!is_own(hold->by)) return refuse_token(request.token);
  return level_ == base::kLevelFirst ? release_whole(caller, request, *hold, out)
                                     : release_entry(caller, request, *hold, out);
}

// Whoever knows the token ends it for all.
Outcome Machine::release_whole(const Caller& caller, const Release& request, const Hold& hold, Applied& out) {
  Ending ending{EndReason::released, hold.entries.back().session, {}, {}};
  const bool is_only_his = hold.entries.size() == 1 && hold.entries.front().session == caller.id;
  if (!is_only_his) {
    const bool is_his =
        std::ranges::any_of(hold.entries, [&](const HoldEntry& entry) { return entry.session == caller.id; });
    const std::string by = "by " + std::string(caller.session.who.view());
    if (!is_his) ending.why = by;
    ending.taken = "released " + by;
  }
  Freed freed;
  end_hold(request.token, ending, freed, out, caller.id);
  settle(freed, out);
  return Released{};
}

// A script that takes and releases a lock for itself may run under another that holds it.
Outcome Machine::release_entry(const Caller& caller, const Release& request, const Hold& hold, Applied& out) {
  const auto found = meant(caller, hold.entries, request.name, request.entry);
  if (found == hold.entries.end()) {
    if (request.entry) return NotHeld{};
    return refusal(Code::release_of_attached, hold.who.view());
  }
  const HoldEntry entry = *found;
  const bool is_own = entry.session == caller.id;
  const auto goes = [&](const HoldEntry& other) {
    return is_own && !request.entry ? other.session == caller.id : other == entry;
  };
  const std::string by = is_own ? "" : "by " + std::string(caller.session.who.view());
  const std::string taken = is_own ? "" : "released " + by;
  Freed freed;
  if (std::ranges::all_of(hold.entries, goes)) {
    end_hold(request.token, Ending{EndReason::released, entry.session, by, taken}, freed, out, caller.id);
  } else {
    Hold& stays = holds_.edit(request.token);
    Entries gone;
    std::erase_if(stays.entries, [&](const HoldEntry& other) {
      if (!goes(other)) return false;
      gone.push_back(other);
      forget_entry(other);
      return true;
    });
    tell_taken_whole(gone, request.token, stays, taken);
    go_on(request.token, stays, true, freed, out);
  }
  settle(freed, out);
  return Released{};
}

// It was broken: whoever lets go says so.
Outcome Machine::release_block(const Caller& caller, const Release& request, Applied& out) {
  const auto at = blocks_.find(request.token);
  if (at == blocks_.end() || !at->second.confirmable ||
      !std::ranges::binary_search(at->second.names, request.name))
    return NotHeld{};
  if (!is_own(at->second.by)) return refuse_token(request.token);
  Freed freed;
  const auto& entries = at->second.entries;
  if (entries.empty()) {
    end_block(request.token, freed);
  } else {
    const auto found = meant(caller, entries, request.name, request.entry);
    if (found == entries.end()) return NotHeld{};
    const HoldEntry entry = *found;
    const bool is_own = entry.session == caller.id;
    let_go(request.token, entry.session, is_own ? std::nullopt : std::optional(entry.acquire), freed);
  }
  settle(freed, out);
  return Released{};
}

Outcome Machine::leave(const Caller& caller, const Leave& request, Applied& out) {
  Freed freed;
  std::erase_if(caller.session.taken, [&](const TakenEntry& entry) {
    if (entry.acquire != request.acquire) return false;
    let_go(entry.token, caller.id, entry.acquire, freed);
    return true;
  });
  const auto at = caller.session.entries.find(request.acquire);
  if (at == caller.session.entries.end()) {
    settle(freed, out);
    return NotHeld{};
  }
  const Token token = at->second;
  caller.session.entries.erase(at);
  Hold& hold = holds_.edit(token);
  std::erase_if(hold.entries, [&](const HoldEntry& entry) {
    return entry.session == caller.id && entry.acquire == request.acquire;
  });
  if (hold.entries.empty()) {
    end_hold(token, Ending{EndReason::released, caller.id, {}, {}}, freed, out);
  } else {
    go_on(token, hold, true, freed, out);
  }
  settle(freed, out);
  return Released{};
}

Outcome Machine::downgrade(const Caller& caller, const Downgrade& request, Applied& out) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  const Hold* held = find_hold(request.name, request.token);
  if (held == nullptr) return NotHeld{};
  if (!is_own(held->by)) return refuse_token(request.token);
  if (held->once) return refusal(Code::downgrade_of_once);
  const auto of_name = [&](const std::vector<Wanted>& locks) {
    return std::ranges::find(locks, request.name, &Wanted::name);
  };
  if (base::holds_alternative<Counted>(of_name(held->locks)->mode))
    return refusal(Code::downgrade_of_counted);
  Freed freed;
  if (level_ == base::kLevelFirst) {
    downgrade_whole(request, freed, out);
    settle(freed, out);
    return Downgraded{};
  }
  const auto found = meant(caller, held->entries, request.name);
  if (found == held->entries.end()) return refusal(Code::downgrade_of_attached, held->who.view());
  const HoldEntry weakened = *found;
  Hold& hold = holds_.edit(request.token);
  for (HoldEntry& entry : hold.entries) {
    if (entry != weakened && (weakened.session != caller.id || entry.session != caller.id)) continue;
    if (entry.locks.empty()) entry.locks = hold.locks;
    for (Wanted& lock : entry.locks) {
      if (lock.name == request.name) lock.mode = Shared{};
    }
  }
  fit(request.token, hold, freed, out);
  settle(freed, out);
  return Downgraded{};
}

// Whoever knows the token weakens it for all.
void Machine::downgrade_whole(const Downgrade& request, Freed& freed, Applied& out) {
  Hold& hold = holds_.edit(request.token);
  const auto wanted = std::ranges::find(hold.locks, request.name, &Wanted::name);
  if (base::holds_alternative<Shared>(wanted->mode)) return;
  wanted->mode = Shared{};
  auto& holders = locks_.edit(request.name).holders;
  CHECK(holders.size() == 1);
  holders.front().mode = Shared{};
  out.events.push_back(HoldDowngraded{request.name, request.token, hold.entries.back().session, hold.who});
  note_down(request.name, AuditWhat::downgraded, request.token, hold.who, {});
  freed.push_back(request.name);
}

Outcome Machine::break_hold(const Caller& caller, const Break& request, Applied& out) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (request.reason.empty() || request.reason.size() > limits_.text_bytes)
    return refusal(Code::bad_break_reason, limits_.text_bytes);
  const std::string by = std::string(caller.session.who.view()) + ": " + request.reason;
  Freed freed;
  const Hold* hold = find_hold(request.name, request.token);
  if (hold == nullptr) return request.now ? free_at_once(request, by, out) : NotHeld{};
  const LogTime end = latest_end_of(*hold);
  if (!request.now) block(request.token, *hold, end, true);
  // Nobody may say that he has let go.
  const LogTime latest = std::max(end + (level_ == base::kLevelFirst ? Millis(0) : hold->lock_delay),
                                  hold->owed_until.value_or(end));
  end_hold(request.token, Ending{EndReason::broken, hold->entries.back().session, by, "broken by " + by},
           freed, out);
  settle(freed, out);
  return Broken{request.now ? Millis(0) : time_between(stamp_, latest)};
}

// It was broken before, and its names wait for its end.
Outcome Machine::free_at_once(const Break& request, const std::string& by, Applied& out) {
  const auto at = blocks_.find(request.token);
  if (level_ == base::kLevelFirst || at == blocks_.end() || !at->second.confirmable ||
      !std::ranges::binary_search(at->second.names, request.name))
    return NotHeld{};
  for (const auto& name : at->second.names) note_down(name, AuditWhat::broken, request.token, {}, by);
  Freed freed;
  expiries_.remove({at->second.until, Expiry::Kind::block, request.token.value});
  unblock(request.token, freed);
  settle(freed, out);
  return Broken{Millis(0)};
}

Outcome Machine::renew(const Renew& request) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (request.ttl < limits_.ttl_min || request.ttl > limits_.ttl_max) {
    return refusal(Code::bad_lease, limits_.ttl_min, limits_.ttl_max);
  }
  const Hold* held = find_hold(request.name, request.token);
  if (held == nullptr) return NotHeld{};
  if (!is_own(held->by)) return refuse_token(request.token);
  if (!held->detached_end) return refusal(Code::renewal_of_attached);
  Hold& hold = holds_.edit(request.token);
  const LogTime end = std::max(*hold.detached_end, stamp_ + request.ttl);
  expiries_.move({*hold.detached_end, Expiry::Kind::hold, request.token.value}, end);
  hold.detached_end = end;
  if (hold.by.size() == 0) hold.by = account_;
  // Of the entry that lasts longest.
  LogTime stands;
  for (const HoldEntry& entry : hold.entries) {
    if (entry.detached) stands = std::max(stands, std::min(end, entry.max_end.value_or(end)));
  }
  return Renewed{Lease{stamp_, std::min(stands, hold.max_end.value_or(stands))}};
}

}  // namespace lock
