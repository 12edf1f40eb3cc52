#include "core/state/locks/grants.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/api/modes.hpp"
#include "core/state/locks/once_record.hpp"
#include "core/state/locks/orphaned_records.hpp"
#include "core/state/locks/period_claims.hpp"
#include "core/state/locks/reentry.hpp"

namespace lock {
namespace {

// Returns whether a waiter may be grantable now that a request of this mode has left `place`. Only the first
// later waiter that conflicted with it matters: those after it still wait for that one, or with it.
bool unblocks_a_waiter(const LockState& lock, const Mode& mode, WaitQueue::Place place) {
  WaitQueue::Counts earlier = lock.queue.counts_before(place);
  const bool is_counted = base::holds_alternative<Counted>(mode);
  for (const auto* waiter = lock.queue.begin() + lock.queue.ahead_of(place); waiter != lock.queue.end();
       ++waiter) {
    if (is_counted || !go_together(mode, waiter->mode)) return !lock.is_in_the_way_of(waiter->mode, earlier);
    earlier.add(waiter->mode);
  }
  return false;
}

// The request has left the queues of its names.
void free_places(Context& ctx, const Waiting& request) {
  for (const Wanted& wanted : request.locks) {
    const LockState& lock = ctx.locks.names().at(wanted.name);
    if (lock.queue.empty() || unblocks_a_waiter(lock, wanted.mode, request.place))
      ctx.freed.push_back(wanted.name);
  }
}

// Returns the first available names of a pool, or those that were granted longest ago, sorted.
std::vector<Wanted> choose_from_pool(const Context& ctx, const Waiting& request) {
  const LockTable& locks = ctx.locks;
  // A request that is not grantable at its place is barging.
  const auto place =
      is_grantable(locks, request, request.place) ? std::optional(request.place) : std::nullopt;
  const bool is_even = request.pool() != nullptr && request.pool()->choice.is_even;
  std::vector<Wanted> chosen;
  for (const Wanted& wanted : request.locks) {
    if ((is_even || chosen.size() < request.any()) && locks.is_available(wanted, place))
      chosen.push_back(wanted);
  }
  if (chosen.size() > request.any()) {
    std::ranges::stable_sort(chosen, {},
                             [&](const Wanted& one) { return ctx.pools.find(one.name)->last_grant; });
    chosen.resize(request.any());
  }
  CHECK(chosen.size() == request.any());
  std::ranges::sort(chosen, {}, &Wanted::name);
  return chosen;
}

std::vector<std::uint32_t> choose_slots(const LockTable& locks, const std::vector<Wanted>& names) {
  std::vector<std::uint32_t> slots;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!base::holds_alternative<Counted>(names[i].mode)) continue;
    slots.resize(names.size(), kNoSlot);
    const LockState* lock = locks.find(names[i].name);
    slots[i] = lock == nullptr ? 0 : lock->free_slot();
  }
  return slots;
}

bool is_pending(const Context& ctx, const std::string& name) {
  const RecordState* record = ctx.records.find(name);
  return record != nullptr && record->once && record->state == "pending";
}

void grant_waiter(Context& ctx, const WaitQueue::Waiter& waiter) {
  Session& session = ctx.sessions.edit(waiter.session);
  auto node = session.waiting.extract(waiter.sequence);
  CHECK(!node.empty() && node.mapped().place == waiter.place);
  Waiting& request = node.mapped();
  ctx.locks.dequeue(request);
  if (auto outcome = request.job() != nullptr ? answer_by_job(ctx, request) : std::nullopt) {
    if (request.needs_record()) update_pending_expiry(ctx, request.locks.front().name);
    return ctx.reply_late(waiter.session, waiter.sequence, std::move(*outcome));
  }
  // Below level 4, a move can let the record of a job expire under its waiters. Older servers abort here.
  if (request.needs_record() && !is_pending(ctx, request.locks.front().name))
    return ctx.reply_late(waiter.session, waiter.sequence, Cancelled{});
  const auto pool = request.any() > 0 ? std::optional(request) : std::nullopt;
  ctx.reply_late(waiter.session, waiter.sequence,
                 grant(ctx, {waiter.session, session, waiter.sequence}, std::move(request), true));
  if (pool) free_places(ctx, *pool);
}

// Stops at the first waiter that must wait for this very name, since all later ones must too.
void grant_waiters_of(Context& ctx, const std::string& name) {
  WaitQueue::Counts skipped;
  for (const LockState* lock = ctx.locks.find(name); lock != nullptr && skipped.all() < lock->queue.size();) {
    const WaitQueue::Waiter waiter = lock->queue.begin()[skipped.all()];
    if (lock->is_in_the_way_of(waiter.mode, skipped)) return;
    const Waiting& request = ctx.sessions.request_of(waiter);
    if ((request.any() == 0 && request.locks.size() == 1) ||
        is_grantable(ctx.locks, request, request.place)) {
      // The other waiters of an owner leave the queue with this one.
      if (request.terms.owner.size() != 0) skipped = {};
      grant_waiter(ctx, waiter);
      lock = ctx.locks.find(name);
    } else {
      skipped.add(waiter.mode);
    }
  }
}

}  // namespace

bool is_grantable(const LockTable& locks, const Waiting& request,
                  const std::optional<WaitQueue::Place>& place) {
  const auto is_available = [&](const Wanted& wanted) { return locks.is_available(wanted, place); };
  if (request.any() == 0) return std::ranges::all_of(request.locks, is_available);
  std::uint32_t found = 0;
  return std::ranges::any_of(
      request.locks, [&](const Wanted& wanted) { return is_available(wanted) && ++found == request.any(); });
}

std::optional<Refused> refuse_lease(const Header& head, Millis requested) {
  const Limits& limits = head.limits;
  if (requested == kNoExpiry && head.rules().has_endless_entries) return std::nullopt;
  if (requested >= limits.ttl_min && requested <= limits.ttl_max) return std::nullopt;
  return refusal(Code::bad_lease, limits.ttl_min, limits.ttl_max);
}

Millis allowed_lease(const Header& head, Millis requested) {
  const Millis limit = head.limits.ttl_max;
  const Millis usual = Limits().ttl_max;
  const bool is_limited = head.rules().ignores_raised_ttl_max ? limit < usual : limit != usual;
  return requested == kNoExpiry && is_limited ? limit : requested;
}

HoldEntry new_entry(const Caller& caller, const Waiting& request, bool has_waited) {
  HoldEntry entry{caller.id, caller.sequence, request.detached.has_value()};
  entry.is_provisional = request.provisional && (has_waited || request.provisional == Provisional::always);
  entry.is_endless = request.detached == kNoExpiry;
  entry.terms = request.terms;
  return entry;
}

Granted grant(Context& ctx, const Caller& caller, Waiting&& request, bool has_waited) {
  CHECK(!ctx.head.grace_period);
  const LogTime now = ctx.head.stamp;
  const Token token = ctx.next_token();
  Hold hold;
  hold.owner = caller.session.owner;
  hold.acquirer = caller.id;
  hold.who = caller.session.who;
  hold.by = caller.session.by;
  hold.note = std::move(request.note);
  hold.since = now;
  hold.wall_since = ctx.head.wall_time();
  hold.locks = request.any() > 0 ? choose_from_pool(ctx, request) : std::move(request.locks);
  if (ctx.head.rules().assigns_slots) hold.slots = choose_slots(ctx.locks, hold.locks);
  hold.entries.push_back(new_entry(caller, request, has_waited));
  if (hold.entries.back().has_lease()) hold.detached_end = now + *request.detached;
  if (request.max_hold) hold.max_end = now + *request.max_hold;
  hold.lock_delay = request.lock_delay;
  hold.once = request.needs_record();

  Granted granted = granted_reply(ctx, caller, token, hold, request, hold.locks);
  granted.waited = has_waited;
  if (hold.once)
    granted.attempt = begin_run(ctx, caller, hold.locks.front().name, token, request, has_waited);
  if (request.claim() != nullptr) begin_claimed_run(ctx, caller, request, hold, granted);
  granted.is_late = is_late_run(ctx.head, caller.session, hold);
  granted.is_pool_name = ctx.head.rules().marks_pool_names && request.any() == 0 && !hold.is_run() &&
                         !ctx.pools.members_of(hold.locks.front().name).empty();
  for (const Wanted& lock : hold.locks) {
    CHECK(!ctx.is_copy(lock.name));
    if (request.pool() != nullptr) ctx.pools.count_grant(lock.name, token);
    auto name = ctx.locks.share_name(lock.name);
    ctx.out.events.emplace_back(LockGranted{name, token, caller.id, hold.who, granted.attempt, hold.note});
    ctx.audit({std::move(name), AuditWhat::granted, token, hold.who, hold.note, now, hold.by});
  }
  ctx.locks.add_hold(token, std::move(hold), ctx.sessions);
  answer_waiters_of_owner(ctx, token, request.terms.owner);
  return granted;
}

bool is_late_run(const Header& head, const Session& session, const Hold& hold) {
  return head.rules().marks_late_runs && hold.is_run() && session.end < hold.since + session.ttl / 2;
}

Granted granted_reply(const Context& ctx, const Caller& caller, Token token, const Hold& hold,
                      const Waiting& request, const std::vector<Wanted>& names, const HoldEntry* entry) {
  if (entry == nullptr) entry = &hold.entries.back();
  std::optional<LogTime> ends_by = hold.max_end;
  if (const auto& own = entry->max_end) ends_by = std::min(*own, ends_by.value_or(*own));
  const LogTime now = ctx.head.stamp;
  const LogTime end = request.detached ? hold.lease_end(*entry, now) : lease_end(caller.session, now);
  Granted granted{token, Lease{now, std::min(end, ends_by.value_or(end))}, false, ends_by};
  granted.entries = static_cast<std::uint32_t>(hold.entries.size());
  granted.is_provisional = entry->is_provisional;
  for (const Wanted& wanted : names) {
    if (request.any() > 0) granted.names.push_back(wanted.name);
    if (hold.slots.empty()) continue;
    const auto at = std::ranges::find(hold.locks, wanted.name, &Wanted::name) - hold.locks.begin();
    const std::uint32_t slot = hold.slots[static_cast<std::size_t>(at)];
    if (slot != kNoSlot) granted.slots.emplace(wanted.name, slot);
  }
  return granted;
}

bool confirm_grant(Context& ctx, Token token, SessionId session, Sequence acquire) {
  const auto& entries = ctx.locks.holds().at(token).entries;
  const auto found = std::ranges::find_if(entries, [&](const HoldEntry& entry) {
    return entry.is_provisional && entry.session == session && entry.acquire == acquire;
  });
  if (found == entries.end()) return false;
  const auto position = static_cast<std::size_t>(found - entries.begin());
  ctx.locks.edit_hold(token).entries[position].is_provisional = false;
  return true;
}

// Names are visited in order, so that every replica grants in the same order. A grant frees further names
// only if it is from a pool, whose request leaves the queues of the names that it does not get.
void grant_freed(Context& ctx) {
  while (!ctx.freed.empty() || !ctx.returned.empty()) {
    const auto returned = std::exchange(ctx.returned, {});
    for (const auto& name : std::set(returned.begin(), returned.end())) lend_to_waiters(ctx, name);
    auto names = std::exchange(ctx.freed, {});
    std::sort(names.begin(), names.end());
    names.erase(std::unique(names.begin(), names.end()), names.end());
    for (const std::string& name : names) {
      if (!ctx.head.grace_period && ctx.locks.waiters() > 0) grant_waiters_of(ctx, name);
      settle_orphaned_record(ctx, name);
      ctx.locks.forget_if_idle(name);
    }
  }
}

void withdraw(Context& ctx, const Waiting& request) {
  ctx.locks.dequeue(request);
  free_places(ctx, request);
  abandon_wait(ctx, request);
}

void abandon_wait(Context& ctx, const Waiting& request) {
  if (request.needs_record()) update_pending_expiry(ctx, request.locks.front().name);
  if (request.claim() != nullptr) give_up_claim(ctx, request);
}

}  // namespace lock
