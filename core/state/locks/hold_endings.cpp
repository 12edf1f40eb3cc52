#include "core/state/locks/hold_endings.hpp"

#include <algorithm>

#include "core/api/modes.hpp"
#include "core/state/data/job_history.hpp"
#include "core/state/locks/once_record.hpp"
#include "core/state/locks/orphaned_records.hpp"
#include "core/state/locks/period_claims.hpp"

namespace lock {
namespace {

constexpr const char* kOverMaximum = "over its maximum hold";

AuditWhat audited_as(EndReason reason) {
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
  CHECK(!"unknown end reason");
  return AuditWhat::released;
}

// A broken hold has its own block.
bool needs_lock_delay(EndReason reason) {
  return reason != EndReason::released && reason != EndReason::session_closed && reason != EndReason::broken;
}

void report_end(Context& ctx, const std::string& name, Token token, const Hold& hold, const Ending& ending) {
  auto shared = ctx.locks.share_name(name);
  ctx.out.events.emplace_back(HoldEnded{shared, token, ending.session, ending.reason, hold.who});
  AuditRecord record{shared,     audited_as(ending.reason), token, hold.who, ending.why, ctx.head.stamp,
                     ctx.account};
  record.is_unannounced = ending.is_unannounced;
  ctx.audit(std::move(record));
  if (ending.has_failed || ending.reason == EndReason::broken || needs_lock_delay(ending.reason))
    orphan_record(ctx, name, token);
  ctx.freed.push_back(std::move(shared));
}

void leave_notice(Context& ctx, const HoldEntry& entry, Token token, const std::string& notice) {
  Session* session = entry.detached || notice.empty() ? nullptr : ctx.sessions.edit_if_present(entry.session);
  if (session == nullptr) return;
  session->taken.push_back({token, entry.acquire, notice});
  if (session->taken.size() > ctx.head.limits.tuning.lost_holds) session->taken.erase(session->taken.begin());
}

// Returns null if no entry requested the name.
const Mode* strongest_mode(const Hold& hold, const std::string& name) {
  const Mode* strongest = nullptr;
  for (const HoldEntry& entry : hold.entries) {
    const auto wanted = std::ranges::find(entry.locks, name, &Wanted::name);
    if (wanted != entry.locks.end() && (strongest == nullptr || covers(wanted->mode, *strongest)))
      strongest = &wanted->mode;
  }
  return strongest;
}

void expire_entries(Context& ctx, Token token, EndReason reason, const std::string& notice,
                    auto has_expired) {
  const auto removed = ctx.locks.remove_entries(token, ctx.sessions, has_expired);
  notify_removed(ctx, token, removed, notice);
  if (ctx.locks.holds().at(token).entries.empty())
    return end_hold(ctx, token, {reason, removed.back().session});
  continue_hold(ctx, token, false);
}

// A session keeps only its newest notices. If that of a break was dropped, the client may still rely on the
// hold, so the block lasts for another lease, and this returns true. The notice is repeated as soon as it
// need not replace that of another block.
bool repeat_notices(Context& ctx, Token token) {
  const auto is_unblocked = [&](const TakenEntry& notice) {
    return !ctx.locks.blocks().contains(notice.token);
  };
  LogTime until;
  for (const HoldEntry& entry : ctx.locks.blocks().at(token).entries) {
    Session* session = entry.detached ? nullptr : ctx.sessions.edit_if_present(entry.session);
    if (session == nullptr || session->is_inactive) continue;
    auto& notices = session->taken;
    if (std::ranges::count(notices, token, &TakenEntry::token) > 0) continue;
    until = std::max(until, ctx.head.stamp + session->ttl);
    const auto has_room = [&] { return notices.size() < ctx.head.limits.tuning.lost_holds; };
    if (const auto old = std::ranges::find_if(notices, is_unblocked); !has_room() && old != notices.end())
      notices.erase(old);
    if (has_room()) leave_notice(ctx, entry, token, "broken");
  }
  if (until == LogTime()) return false;
  Block block = ctx.locks.take_block(token);
  block.until = until;
  ctx.locks.add_block(token, std::move(block));
  return true;
}

// The entries that remain in the block all have leases, so their clients need not confirm anything.
void end_block_with_leases(Context& ctx, Token token) {
  const auto leases_end = ctx.locks.blocks().at(token).leases_end;
  if (!leases_end) return;
  Block block = ctx.locks.take_block(token);
  block.until = std::max(*leases_end, ctx.head.stamp + Millis(1));
  block.leases_end.reset();
  ctx.locks.add_block(token, std::move(block));
}

// An entry that has not confirmed its release in time has ended uncleanly, so the lock delay follows.
void expire_block(Context& ctx, Token token) {
  if (ctx.head.rules().repeats_notices && repeat_notices(ctx, token)) return;
  const Block& block = ctx.locks.blocks().at(token);
  LogTime until = block.owed_until.value_or(LogTime());
  if (!block.entries.empty() && block.lock_delay > Millis(0))
    until = std::max(until, block.until + block.lock_delay);
  lift_block(ctx, token, until);
}

}  // namespace

void end_hold(Context& ctx, Token token, const Ending& ending) {
  const Hold hold = ctx.locks.take_hold(token, ctx.sessions);
  for (const HoldEntry& entry : hold.entries) {
    if (entry.session != ending.requester) leave_notice(ctx, entry, token, ending.notice);
  }
  if (needs_lock_delay(ending.reason) && hold.lock_delay > Millis(0) && !hold.is_run()) {
    block_names(ctx, token, hold, ctx.head.stamp + hold.lock_delay, false);
  } else if (ending.reason != EndReason::broken && hold.owed_until > ctx.head.stamp) {
    block_names(ctx, token, hold, *hold.owed_until, false);
  }
  ctx.out.hold_times.push_back(ctx.head.stamp - hold.since);
  for (const Wanted& lock : hold.locks) report_end(ctx, lock.name, token, hold, ending);
  if (ending.has_result) return;
  // In a backup of level 3, a run without a record has an ordinary hold.
  RunEnd end = ending.reason == EndReason::over_max ? RunEnd{std::nullopt, StopReason::overlong} : ending.run;
  if (end.reason == StopReason::overlong && ctx.head.rules().fails_overlong_runs) end.code = kOverlongCode;
  bool is_retried = record_end(ctx, token, hold, end);
  const std::string& name = hold.locks.front().name;
  if (hold.once) is_retried = abandon_run(ctx, name, ending.session, end);
  if (hold.is_run_without_record) answer_waiting_claims(ctx, name);
  if (is_retried && !end.is_unstarted() && ending.reason != EndReason::broken) delay_retry(ctx, token, hold);
}

void delay_retry(Context& ctx, Token token, const Hold& run) {
  if (!run.is_run()) return;
  const Job* job = ctx.jobs.find(run.locks.front().name);
  const bool is_listed = job != nullptr && !job->runs.empty() && job->runs.back().token == token;
  const Millis delay = is_listed ? job->runs.back().delay_of_retry(run.lock_delay) : run.lock_delay;
  if (delay > Millis(0)) block_names(ctx, token, run, ctx.head.stamp + delay, false);
}

void continue_hold(Context& ctx, Token token, bool is_clean, bool has_failed) {
  if (!ctx.head.rules().nests_by_entries) return;
  Hold& hold = ctx.locks.edit_hold(token);
  hold.kept_for = {};
  if (!is_clean && hold.lock_delay > Millis(0)) hold.owed_until = ctx.head.stamp + hold.lock_delay;
  shrink_to_entries(ctx, token, has_failed || !is_clean);
  for (const Wanted& lock : ctx.locks.holds().at(token).locks) ctx.returned.push_back(lock.name);
}

// An entry that requested all names keeps the hold whole, and so does a pending lock delay.
void shrink_to_entries(Context& ctx, Token token, bool has_failed) {
  const Hold& hold = ctx.locks.edit_hold(token);
  if (hold.owed_until > ctx.head.stamp) return;
  if (std::ranges::any_of(hold.entries, [](const HoldEntry& entry) { return entry.locks.empty(); })) return;
  for (const Wanted& lock : std::vector(hold.locks)) {
    const Mode* mode = strongest_mode(hold, lock.name);
    if (mode == nullptr) {
      ctx.locks.remove_name(token, lock.name);
      report_end(
          ctx, lock.name, token, hold,
          {.reason = EndReason::released, .session = hold.entries.back().session, .has_failed = has_failed});
    } else if (*mode != lock.mode) {
      weaken(ctx, token, lock.name, *mode);
    }
  }
}

void weaken(Context& ctx, Token token, const std::string& name, const Mode& mode) {
  ctx.locks.set_mode(token, name, mode);
  const Hold& hold = ctx.locks.holds().at(token);
  ctx.out.events.push_back(HoldDowngraded{name, token, hold.entries.back().session, hold.who});
  ctx.audit(name, AuditWhat::downgraded, token, hold.who);
  ctx.freed.push_back(name);
}

void notify_removed(Context& ctx, Token token, const HoldEntries& removed, const std::string& notice) {
  const auto& remaining = ctx.locks.holds().at(token).entries;
  for (const HoldEntry& entry : removed) {
    if (std::ranges::find(remaining, entry.session, &HoldEntry::session) == remaining.end())
      leave_notice(ctx, entry, token, notice);
  }
}

void block_names(Context& ctx, Token token, const Hold& hold, LogTime until, bool confirmable,
                 std::optional<LogTime> leases_end) {
  Block block{until, {}, confirmable};
  block.leases_end = leases_end;
  if (confirmable && ctx.head.rules().blocks_keep_entries) {
    block.entries = hold.entries;
    block.ended = hold.ended;
    block.lock_delay = hold.lock_delay;
    block.owed_until = hold.owed_until;
  }
  for (const Wanted& lock : hold.locks) {
    block.names.push_back(lock.name);
    if (ctx.head.rules().blocks_keep_entries) block.modes.push_back(lock.mode);
  }
  block.slots = hold.slots;
  block.by = hold.by;
  ctx.locks.add_block(token, std::move(block));
}

// The lock delay of a run is the time before its next attempt, and has other rules.
void owe_delay(Context& ctx, Token token) {
  if (!ctx.head.rules().delays_after_stops) return;
  if (ctx.locks.holds().contains(token)) {
    Hold& hold = ctx.locks.edit_hold(token);
    if (hold.lock_delay > Millis(0) && !hold.is_run()) hold.owed_until = ctx.head.stamp + hold.lock_delay;
    return;
  }
  if (ctx.locks.blocks().at(token).lock_delay == Millis(0)) return;
  Block block = ctx.locks.take_block(token);
  block.owed_until = ctx.head.stamp + block.lock_delay;
  ctx.locks.add_block(token, std::move(block));
}

void extend_block(Context& ctx, Token token, LogTime until) {
  Block block = ctx.locks.take_block(token);
  block.until = std::max(block.until, until);
  if (block.leases_end) block.leases_end = std::max(*block.leases_end, until);
  ctx.locks.add_block(token, std::move(block));
}

void lift_block(Context& ctx, Token token, std::optional<LogTime> not_before) {
  Block block = ctx.locks.take_block(token);
  if (not_before <= ctx.head.stamp) {
    ctx.freed.insert(ctx.freed.end(), block.names.begin(), block.names.end());
    return;
  }
  block.until = *not_before;
  block.confirmable = false;
  block.entries.clear();
  block.ended.clear();
  block.lock_delay = Millis(0);
  block.owed_until.reset();
  block.leases_end.reset();
  ctx.locks.add_block(token, std::move(block));
}

void confirm_release(Context& ctx, Token token, SessionId session, std::optional<Sequence> acquire,
                     bool was_stopped) {
  const auto at = ctx.locks.blocks().find(token);
  if (at == ctx.locks.blocks().end() || at->second.entries.empty()) return;
  const auto confirms = [&](const HoldEntry& entry) {
    return entry.session == session && entry.acquire == acquire.value_or(entry.acquire);
  };
  if (was_stopped && std::ranges::any_of(at->second.entries, confirms)) owe_delay(ctx, token);
  const auto owed_until = ctx.locks.blocks().at(token).owed_until;
  ctx.locks.remove_block_entries(token, confirms);
  const auto& entries = ctx.locks.blocks().at(token).entries;
  if (entries.empty()) return lift_block(ctx, token, owed_until);
  if (std::ranges::none_of(entries, &HoldEntry::is_endless)) end_block_with_leases(ctx, token);
}

void expire_in_locks(Context& ctx, const Expiry& expiry) {
  const Token token(expiry.id);
  if (expiry.kind == Expiry::Kind::block) return expire_block(ctx, token);
  if (expiry.kind == Expiry::Kind::hold) {
    return expire_entries(ctx, token, EndReason::lease_expired, {},
                          [](const HoldEntry& entry) { return entry.has_lease(); });
  }
  if (expiry.kind == Expiry::Kind::entry) {
    return expire_entries(ctx, token, EndReason::over_max, kOverMaximum, [&](const HoldEntry& entry) {
      return entry.max_end && entry.max_end <= ctx.head.stamp;
    });
  }
  CHECK(expiry.kind == Expiry::Kind::max);
  const SessionId last = ctx.locks.holds().at(token).entries.back().session;
  end_hold(ctx, token, {EndReason::over_max, last, {}, kOverMaximum});
}

}  // namespace lock
