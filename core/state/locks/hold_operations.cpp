#include "core/state/locks/hold_operations.hpp"

#include <algorithm>

#include "core/state/auth/authorization.hpp"
#include "core/state/locks/entry_choice.hpp"
#include "core/state/locks/grants.hpp"
#include "core/state/locks/hold_endings.hpp"

namespace lock {
namespace {

// `hold` is a Hold or a Block.
bool is_refused_as_nested(const Context& ctx, const auto& request, const auto& hold) {
  return request.refuses_nested && ctx.head.rules().names_entries &&
         (hold.entries.size() > 1 || !hold.ended.empty());
}

// Returns what the hold remembers of a released entry.
EndedEntry record_of(const Context& ctx, const Release& request, const HoldEntry& entry) {
  if (request.record && ctx.head.rules().names_entries) return *request.record;
  return {std::string(entry.terms.origin.view()), request.entry ? EntryEnd::lapsed : EntryEnd::exchanged};
}

// Returns the block that a Break of this hold has left, or null.
const Block* find_broken(const LockTable& locks, const std::string& name, Token token) {
  const auto at = locks.blocks().find(token);
  const bool is_broken = at != locks.blocks().end() && at->second.confirmable &&
                         std::ranges::binary_search(at->second.names, name);
  return is_broken ? &at->second : nullptr;
}

// A Release of one detached entry, or of a name that the hold lacks, does not show that its caller has
// stopped relying on the hold.
bool gives_up_own_hold(const LockTable& locks, const Release& request) {
  const auto block = locks.blocks().find(request.token);
  return !request.entry &&
         (block == locks.blocks().end() || std::ranges::binary_search(block->second.names, request.name));
}

// See Acquire::owner.
bool is_kept_for_owner(const HoldEntry& entry) {
  return entry.terms.owner.size() != 0 && !entry.is_provisional;
}

// A hold's own session gives up all its entries, and a lease renewer the one that it names.
bool is_by_marks(const Context& ctx, const Caller& caller, const Release& request,
                 const HoldEntries& entries) {
  const auto is_own = [&](const HoldEntry& entry) {
    return entry.session == caller.id && entry.has_name(request.name);
  };
  return ctx.head.rules().releases_by_marks && (request.sets_marks || !request.entry) &&
         std::ranges::none_of(entries, is_own);
}

bool has_marks(const HoldEntries& entries) {
  return std::ranges::any_of(entries, [](const HoldEntry& entry) { return entry.mark.has_value(); });
}

Outcome release_by_marks(Context& ctx, const Caller& caller, const Release& request, const Hold& hold) {
  const auto marks = choose_marks(ctx, caller, hold.entries, request);
  if (!marks && (request.entry || request.is_surplus)) return NotHeld{};
  if (!marks) return refusal(Code::release_of_attached, hold.who.view());
  const std::string by = "by " + std::string(caller.session.who.view()), notice = "released " + by;
  const auto ends = [&](const HoldEntry& entry) { return marks->ends(entry); };
  if (std::ranges::all_of(hold.entries, ends)) {
    Ending ending{EndReason::released, hold.entries.back().session, by, notice, caller.id};
    ending.has_failed = request.has_failed;
    ending.is_unannounced = !request.reports_end && !request.refuses_nested && !request.sets_marks;
    end_hold(ctx, request.token, ending);
    return Released{request.reports_end};
  }
  // A record without an origin is not remembered.
  const auto record = marks->inferred ? record_of(ctx, request, *marks->inferred) : EndedEntry{};
  const auto removed = ctx.locks.remove_entries(request.token, ctx.sessions, ends, &record);
  HoldEntries& remaining = ctx.locks.edit_hold(request.token).entries;
  marks->set_in(remaining);
  const Released released{.is_deferred = removed.empty(), .has_marks = has_marks(remaining)};
  if (removed.empty()) return released;
  notify_removed(ctx, request.token, removed, notice);
  continue_hold(ctx, request.token, true, request.has_failed);
  return released;
}

Outcome confirm_by_marks(Context& ctx, const Caller& caller, const Release& request, const Block& block) {
  const auto marks = choose_marks(ctx, caller, block.entries, request);
  if (!marks) return NotHeld{};
  HoldEntries ended;
  std::ranges::copy_if(block.entries, std::back_inserter(ended),
                       [&](const HoldEntry& entry) { return marks->ends(entry); });
  if (marks->inferred) ctx.locks.remember_in_block(request.token, record_of(ctx, request, *marks->inferred));
  marks->set_in(ctx.locks.edit_block_entries(request.token));
  for (const HoldEntry& entry : ended) confirm_release(ctx, request.token, entry.session, entry.acquire);
  const Block* left = find_broken(ctx.locks, request.name, request.token);
  return Released{.is_deferred = ended.empty(), .has_marks = left != nullptr && has_marks(left->entries)};
}

bool is_after_stop(const Release& request) {
  return request.was_stopped && request.entry && !request.sets_marks;
}

// Only one entry ends, because a script that locks for itself may run under another that holds the lock.
Outcome release_entry(Context& ctx, const Caller& caller, const Release& request, const Hold& hold) {
  if (is_refused_as_nested(ctx, request, hold)) return refusal(Code::entry_not_named, request.name);
  if (is_by_marks(ctx, caller, request, hold.entries)) return release_by_marks(ctx, caller, request, hold);
  const HoldEntry* found = find_entry(ctx, caller, hold.entries, request.name, request.entry);
  if (found == nullptr && request.entry) return NotHeld{};
  if (found == nullptr) return refusal(Code::release_of_attached, hold.who.view());
  if (request.entry && !request.record && is_kept_for_owner(*found))
    return refusal(Code::entry_has_owner, found->terms.owner.view());
  const HoldEntry entry = *found;
  const bool is_own = entry.session == caller.id;
  const auto ends = [&](const HoldEntry& other) {
    return is_own && !request.entry ? other.session == caller.id : other == entry;
  };
  const std::string by = is_own ? "" : "by " + std::string(caller.session.who.view());
  const std::string notice = is_own ? "" : "released " + by;
  const bool is_last = std::ranges::all_of(hold.entries, ends);
  if (is_after_stop(request)) owe_delay(ctx, request.token);
  if (is_last) {
    end_hold(ctx, request.token,
             {EndReason::released, entry.session, by, notice, caller.id, false, request.has_failed});
  } else {
    const auto record = entry.mark == ReleaseMark::inferred ? EndedEntry{} : record_of(ctx, request, entry);
    notify_removed(ctx, request.token, ctx.locks.remove_entries(request.token, ctx.sessions, ends, &record),
                   notice);
    continue_hold(ctx, request.token, true, request.has_failed);
  }
  return Released{is_last && request.reports_end};
}

// The former holder of a broken hold confirms that it has stopped.
Outcome release_broken(Context& ctx, const Caller& caller, const Release& request) {
  const Block* block = find_broken(ctx.locks, request.name, request.token);
  if (block == nullptr) return NotHeld{};
  if (!ctx.may_use(block->by))
    return refuse_foreign_token(ctx, request.name, caller.session.who, request.token);
  if (block->entries.empty()) {
    lift_block(ctx, request.token, block->owed_until);
    return Released{};
  }
  if (is_refused_as_nested(ctx, request, *block)) return refusal(Code::entry_not_named, request.name);
  if (is_by_marks(ctx, caller, request, block->entries))
    return confirm_by_marks(ctx, caller, request, *block);
  const HoldEntry* entry = find_entry(ctx, caller, block->entries, request.name, request.entry);
  if (entry == nullptr) return NotHeld{};
  const DetachedEntry id{entry->session, entry->acquire};
  ctx.locks.remember_in_block(request.token, record_of(ctx, request, *entry));
  confirm_release(ctx, request.token, id.session,
                  id.session == caller.id ? std::nullopt : std::optional(id.acquire), is_after_stop(request));
  return Released{};
}

// Returns the latest local lease deadline that a holder can have. A remote session is renewed elsewhere.
LogTime latest_deadline(const Context& ctx, const Hold& hold) {
  LogTime end = hold_end(hold, ctx.sessions, ctx.head.stamp);
  for (const HoldEntry& entry : hold.entries) {
    if (entry.detached || !ctx.shards.is_remote(entry.session)) continue;
    const LogTime renewed = ctx.head.stamp + ctx.sessions.at(entry.session).ttl;
    end = std::max(end, std::min(renewed, entry.max_end.value_or(renewed)));
  }
  return std::min(end, hold.max_end.value_or(end));
}

// Returns what latest_deadline() would be without the entries that have no expiry, or nullopt if there are
// none.
std::optional<LogTime> latest_deadline_of_leases(const Context& ctx, const Hold& hold) {
  if (std::ranges::none_of(hold.entries, &HoldEntry::is_endless)) return std::nullopt;
  Hold leased = hold;
  erase_if(leased.entries, [](const HoldEntry& entry) { return entry.is_endless; });
  return latest_deadline(ctx, leased);
}

// The hold was broken before, and its names are still blocked.
Outcome break_block(Context& ctx, const Caller& caller, const Break& request, const std::string& by) {
  const Block* block = find_broken(ctx.locks, request.name, request.token);
  if (block == nullptr || !ctx.head.rules().blocks_keep_entries) return NotHeld{};
  for (const auto& name : block->names) {
    if (auto refused = authorize_break(ctx, caller, name)) return std::move(*refused);
  }
  for (const auto& name : block->names) ctx.audit(name, AuditWhat::broken, request.token, {}, by);
  lift_block(ctx, request.token, std::nullopt);
  return Broken{Millis(0)};
}

// A session keeps only its newest notices, so the blocks are searched as well: those of the name, or all for
// an older client, which sends none. A detached entry does not belong to the session, and only a Release
// confirms it.
void confirm_without_notice(Context& ctx, SessionId session, const Leave& request) {
  const auto is_left = [&](const HoldEntry& entry) {
    return entry.session == session && entry.acquire == request.acquire && !entry.detached;
  };
  Token found;
  const auto search = [&](Token token, const Block& block) {
    if (std::ranges::any_of(block.entries, is_left)) found = token;
  };
  if (request.name.empty()) {
    for (const auto& [token, block] : ctx.locks.blocks()) search(token, block);
  } else if (const LockState* lock = ctx.locks.find(request.name)) {
    for (const Blocked& one : lock->blocked_by) search(one.token, ctx.locks.blocks().at(one.token));
  }
  if (found) confirm_release(ctx, found, session, request.acquire, request.was_stopped);
}

Outcome keep_blocked(Context& ctx, const Caller& caller, const Renew& request) {
  const Block* block = find_broken(ctx.locks, request.name, request.token);
  if (block == nullptr) return NotHeld{};
  if (!ctx.may_use(block->by))
    return refuse_foreign_token(ctx, request.name, caller.session.who, request.token);
  const LogTime end = ctx.head.stamp + std::min(request.ttl, ctx.head.limits.ttl_max);
  extend_block(ctx, request.token, end);
  return Renewed{Lease{ctx.head.stamp, end}};
}

RunEnd run_end_of(const Leave& request, const Header& head) {
  if (!request.stop || !head.rules().keeps_run_endings) {
    if (!head.rules().keeps_warnings) return {};
    return {.error_output = request.error_output, .warning = head.kept_warning(request.warning)};
  }
  RunEnd end{std::nullopt, request.stop->reason, request.stop->error_output};
  // A run with the code 0 would count as a success.
  if (end.reason == StopReason::not_started) end.code = request.stop->code != 0 ? request.stop->code : 1;
  return end;
}

}  // namespace

Outcome execute(Context& ctx, const Caller& caller, const Release& request) {
  const Hold* hold = ctx.locks.find_hold(request.name, request.token);
  if (hold == nullptr) {
    if (const auto name = check_name(request.name); !name) return name.failure();
  }
  if (request.record && request.record->origin.size() > kOriginBytesMax && ctx.head.rules().names_entries)
    return refusal(Code::origin_too_long, kOriginBytesMax);
  if (!ctx.head.rules().keeps_notices_after_release || gives_up_own_hold(ctx.locks, request))
    forget_taken(caller.session, request.token);
  if (hold == nullptr) return release_broken(ctx, caller, request);
  if (!ctx.may_use(hold->by))
    return refuse_foreign_token(ctx, request.name, caller.session.who, request.token);
  return release_entry(ctx, caller, request, *hold);
}

Outcome execute(Context& ctx, const Caller& caller, const Leave& request) {
  std::erase_if(caller.session.taken, [&](const TakenEntry& entry) {
    if (entry.acquire != request.acquire) return false;
    confirm_release(ctx, entry.token, caller.id, entry.acquire, request.was_stopped);
    return true;
  });
  const auto at = caller.session.entries.find(request.acquire);
  if (at == caller.session.entries.end()) {
    if (ctx.head.rules().confirms_breaks_everywhere) confirm_without_notice(ctx, caller.id, request);
    return NotHeld{};
  }
  const Token token = at->second;
  for (const HoldEntry& entry : ctx.locks.holds().at(token).entries) {
    if (id_of(entry) == DetachedEntry{caller.id, request.acquire} && is_kept_for_owner(entry))
      return refusal(Code::entry_has_owner, entry.terms.owner.view());
  }
  if (request.was_stopped) owe_delay(ctx, token);
  ctx.locks.remove_entries(token, ctx.sessions, [&](const HoldEntry& entry) {
    return entry.session == caller.id && entry.acquire == request.acquire;
  });
  Ending ending{.reason = EndReason::released, .session = caller.id, .has_failed = request.has_failed};
  ending.run = run_end_of(request, ctx.head);
  if (ctx.locks.holds().at(token).entries.empty()) {
    end_hold(ctx, token, ending);
  } else {
    continue_hold(ctx, token, true, request.has_failed);
  }
  return Released{};
}

Outcome execute(Context& ctx, const Caller& caller, const Downgrade& request) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  const Hold* held = ctx.locks.find_hold(request.name, request.token);
  if (held == nullptr) return NotHeld{};
  if (!ctx.may_use(held->by))
    return refuse_foreign_token(ctx, request.name, caller.session.who, request.token);
  if (held->is_run()) return refusal(Code::downgrade_of_once);
  const Mode mode = std::ranges::find(held->locks, request.name, &Wanted::name)->mode;
  if (base::holds_alternative<Counted>(mode)) return refusal(Code::downgrade_of_counted);
  if (is_refused_as_nested(ctx, request, *held)) return refusal(Code::entry_not_named, request.name);
  const auto named = ctx.head.rules().names_entries ? request.entry : std::nullopt;
  const HoldEntry* found = find_entry(ctx, caller, held->entries, request.name, named, ReleaseMark::inferred);
  if (found == nullptr) found = find_entry(ctx, caller, held->entries, request.name, named);
  if (found == nullptr && named) return NotHeld{};
  if (found == nullptr) return refusal(Code::downgrade_of_attached, held->who.view());
  const HoldEntry meant = *found;
  Hold& hold = ctx.locks.edit_hold(request.token);
  for (HoldEntry& entry : hold.entries) {
    if (entry != meant && (named || meant.session != caller.id || entry.session != caller.id)) continue;
    if (entry.locks.empty()) entry.locks = hold.locks;
    for (Wanted& lock : entry.locks) {
      if (lock.name == request.name) lock.mode = Shared{};
    }
  }
  shrink_to_entries(ctx, request.token);
  return Downgraded{};
}

Outcome execute(Context& ctx, const Caller& caller, const Break& request) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (request.reason.empty() || request.reason.size() > ctx.head.limits.text_bytes)
    return refusal(Code::bad_break_reason, ctx.head.limits.text_bytes);
  const std::string by = std::string(caller.session.who.view()) + ": " + request.reason;
  const Hold* hold = ctx.locks.find_hold(request.name, request.token);
  if (hold == nullptr) return request.now ? break_block(ctx, caller, request, by) : NotHeld{};
  for (const Wanted& lock : hold->locks) {
    if (auto refused = authorize_break(ctx, caller, lock.name)) return std::move(*refused);
  }
  const LogTime end = latest_deadline(ctx, *hold);
  if (!request.now) block_names(ctx, request.token, *hold, end, true, latest_deadline_of_leases(ctx, *hold));
  // The names are free by this time even if no holder confirms its release, unless one reports work.
  const LogTime latest =
      std::max(end + (!ctx.head.rules().blocks_keep_entries ? Millis(0) : hold->lock_delay),
               hold->owed_until.value_or(end));
  end_hold(ctx, request.token, {EndReason::broken, hold->entries.back().session, by, "broken by " + by});
  return Broken{request.now ? Millis(0) : time_between(ctx.head.stamp, latest)};
}

Outcome execute(Context& ctx, const Caller& caller, const Renew& request) {
  if (const auto name = check_name(request.name); !name) return name.failure();
  if (auto refused = refuse_lease(ctx.head, request.ttl)) return std::move(*refused);
  if (request.is_stopping) return keep_blocked(ctx, caller, request);
  const Hold* held = ctx.locks.find_hold(request.name, request.token);
  if (held == nullptr) return NotHeld{};
  if (!ctx.may_use(held->by))
    return refuse_foreign_token(ctx, request.name, caller.session.who, request.token);
  const bool names_entry = request.entry && ctx.head.rules().names_entries;
  if (names_entry) {
    const HoldEntry* named = find_entry(ctx, caller, held->entries, request.name, request.entry);
    if (named == nullptr || !named->detached) return NotHeld{};
    confirm_grant(ctx, request.token, request.entry->session, request.entry->acquire);
    // The owner's next request must not get an entry that is about to end.
    if (request.is_released && ctx.head.rules().leases_released_entries)
      ctx.locks.mark_released(request.token, *request.entry);
  } else if (!held->is_detached()) {
    return refusal(Code::renewal_of_attached);
  }
  // A renewal never removes an expiry.
  ctx.locks.extend_lease(request.token, ctx.head.stamp + std::min(request.ttl, ctx.head.limits.ttl_max));
  Hold& hold = ctx.locks.edit_hold(request.token);
  if (hold.by.size() == 0) hold.by = ctx.account;
  if (!request.kept_for.empty() && ctx.head.rules().keeps_holding_processes)
    hold.kept_for = base::Bytes(request.kept_for.substr(0, kRemarkBytes));
  // The reply has the end of the named entry, or else of the detached entry that lasts longest.
  LogTime end;
  for (const HoldEntry& entry : hold.entries) {
    if (names_entry && *request.entry != DetachedEntry{entry.session, entry.acquire}) continue;
    // An entry without expiry can be released before one with a lease, whose client may be the caller.
    if (!entry.detached || (entry.is_endless && !names_entry && hold.detached_end)) continue;
    const LogTime lease = hold.lease_end(entry, ctx.head.stamp);
    end = std::max(end, std::min(lease, entry.max_end.value_or(lease)));
  }
  return Renewed{Lease{ctx.head.stamp, std::min(end, hold.max_end.value_or(end))}};
}

}  // namespace lock
