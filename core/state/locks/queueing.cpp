#include "core/state/locks/queueing.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "core/state/auth/authorization.hpp"
#include "core/state/auth/quota_checks.hpp"
#include "core/state/data/capacity.hpp"
#include "core/state/locks/grants.hpp"
#include "core/state/locks/once_record.hpp"
#include "core/state/parts/lock_validation.hpp"
#include "core/state/views/deadlock.hpp"
#include "core/state/views/obstacles.hpp"

namespace lock {
namespace {

bool are_for_one_pool(const Waiting& a, const Waiting& b) {
  return a.pool() != nullptr && b.pool() != nullptr && a.pool()->name == b.pool()->name;
}

bool are_for_the_same_names(const Waiting& a, const Waiting& b) {
  if (a.any() != b.any() || (a.pool() == nullptr) != (b.pool() == nullptr)) return false;
  if (a.pool() != nullptr)
    return are_for_one_pool(a, b) && a.pool()->choice.labels == b.pool()->choice.labels;
  return std::ranges::equal(a.locks, b.locks, {}, &Wanted::name, &Wanted::name);
}

bool share_a_name(const Waiting& a, const Waiting& b) {
  if (are_for_one_pool(a, b)) return true;
  return std::ranges::find_first_of(a.locks, b.locks, {}, &Wanted::name, &Wanted::name) != a.locks.end();
}

// A session, its ancestors and its descendants wait for a name at most once. Otherwise the second request
// would have to become a re-acquisition when the first is granted.
std::optional<Refused> refuse_second_wait(const SessionTable& sessions, const Caller& caller,
                                          const Waiting& request) {
  std::optional<Refused> refused;
  const auto waits_too = [&](SessionId id, const Session& session) {
    for (const auto& [sequence, other] : session.waiting) {
      if (!share_a_name(other, request)) continue;
      if (other.newest && request.newest && are_for_the_same_names(other, request)) continue;  // superseded
      refused = refusal(Code::already_waiting, sequence, id);
      return true;
    }
    return false;
  };
  if (sessions.any_in_family(caller.session.owner, waits_too)) return refused;
  for (const SessionId id : caller.session.ancestors) {
    const Session* ancestor = sessions.find(id);
    if (ancestor != nullptr && waits_too(id, *ancestor)) break;
  }
  return refused;
}

std::optional<Refused> refuse_full_queues(const Context& ctx, const Waiting& request) {
  const Limits& limits = ctx.head.limits;
  const bool is_too_wide = request.any() > 0 && ctx.locks.queue_entries() + request.locks.size() >
                                                    limits.tuning.queue_entries_per_waiter * limits.waiters;
  if (ctx.locks.waiters() >= limits.waiters || is_too_wide)
    return refusal(Code::too_many_waiters, limits.waiters);
  for (const Wanted& wanted : request.locks) {
    const LockState* lock = ctx.locks.find(wanted.name);
    if (lock != nullptr && lock->queue.size() >= limits.waiters_per_lock)
      return refusal(Code::wait_queue_full, limits.waiters_per_lock, wanted.name);
  }
  const WaitQueue* pool =
      request.pool() != nullptr ? ctx.locks.find_pool_queue(request.first_name()) : nullptr;
  if (pool != nullptr && pool->size() >= limits.waiters_per_lock)
    return refusal(Code::wait_queue_full, limits.waiters_per_lock, request.pool()->name);
  return refuse_waiter_over_quota(ctx.state, request);
}

bool overtakes_a_waiter(const LockTable& locks, const Waiting& request) {
  return std::ranges::any_of(request.locks, [&](const Wanted& wanted) {
    const LockState* lock = locks.find(wanted.name);
    return lock != nullptr && !lock->queue.empty() && request.place < (lock->queue.end() - 1)->place;
  });
}

bool has_no_relatives(const SessionTable& sessions, const Caller& caller) {
  const Session& session = caller.session;
  return session.owner == caller.id && session.ancestors.empty() && session.shown.empty() &&
         !sessions.has_family(caller.id);
}

bool owner_is_waiting(const SessionTable& sessions, const Caller& caller) {
  if (!caller.session.waiting.empty()) return true;
  return !has_no_relatives(sessions, caller) &&
         sessions.any_in_family(caller.session.owner,
                                [](SessionId, const Session& session) { return !session.waiting.empty(); });
}

// No session waits for one that holds nothing and whose only request is last in its queues.
bool may_close_a_cycle(const Context& ctx, const Caller& caller, const Waiting& request) {
  return !has_no_relatives(ctx.sessions, caller) || !caller.session.entries.empty() ||
         caller.session.waiting.size() > 1 ||
         (request.terms.owner.size() != 0 && ctx.head.rules().finds_deadlocks_of_owners) ||
         overtakes_a_waiter(ctx.locks, request);
}

// Enqueues the request unless it is refused. A grantable request is enqueued too, for the deadlock search.
std::optional<Outcome> try_enqueue(Context& ctx, const Caller& caller, const Waiting& request, bool is_free) {
  if (!is_free) {
    if (auto refused = refuse_full_queues(ctx, request)) return std::move(*refused);
  }
  ctx.locks.enqueue(caller.id, caller.sequence, caller.session.owner, request);
  caller.session.waiting.emplace(caller.sequence, request);
  if (!may_close_a_cycle(ctx, caller, request)) return std::nullopt;
  auto deadlock = find_deadlock(ctx.state, caller.session, ctx.search_steps);
  if (!deadlock) return std::nullopt;
  ctx.locks.dequeue(request);
  caller.session.waiting.erase(caller.sequence);
  ctx.state.access.redact(*deadlock, ctx.account.view());
  return std::move(*deadlock);
}

// A waiting request that a newer one supersedes, unless that one is refused.
struct Displaced {
  WaitQueue::Waiter waiter;
  std::map<Sequence, Waiting>::node_type request;
};

std::vector<Displaced> find_older_newests(const Context& ctx, const Waiting& request) {
  std::vector<Displaced> found;
  const LockState* lock = ctx.locks.find(request.first_name());
  const WaitQueue* queue = lock != nullptr ? &lock->queue : nullptr;
  if (request.pool() != nullptr) queue = ctx.locks.find_pool_queue(request.first_name());
  if (queue == nullptr || queue->newests() == 0) return found;
  for (const auto& waiter : *queue) {
    if (waiter.newest && are_for_the_same_names(ctx.sessions.request_of(waiter), request))
      found.push_back({waiter, {}});
  }
  return found;
}

// A request that can choose other names stays.
std::vector<Displaced> find_rivals(const Context& ctx, const Waiting& request) {
  std::vector<Displaced> found;
  std::set<WaitQueue::Place> places;
  for (const Wanted& wanted : request.locks) {
    const LockState* lock = ctx.locks.find(wanted.name);
    if (lock == nullptr) continue;
    for (const auto& waiter : lock->queue) {
      if (ctx.sessions.request_of(waiter).any() == 0 && places.insert(waiter.place).second)
        found.push_back({waiter, {}});
    }
  }
  return found;
}

// A waiter is replaced for all its names, also for those that the request does not have.
std::optional<Refused> authorize_replacement(Context& ctx, const Caller& caller, const Waiting& request) {
  if (ctx.policy().is_open()) return std::nullopt;
  for (const Displaced& rival : find_rivals(ctx, request)) {
    for (const Wanted& wanted : ctx.sessions.request_of(rival.waiter).locks) {
      if (auto refused = authorize_break(ctx, caller, wanted.name)) return refused;
    }
  }
  return std::nullopt;
}

std::vector<Displaced> displace_older(Context& ctx, const Waiting& request, const QueueOptions& options) {
  if (!request.newest || !options.wait) return {};
  auto found = options.replaces_all ? find_rivals(ctx, request) : find_older_newests(ctx, request);
  for (auto& one : found) {
    one.request = ctx.sessions.edit(one.waiter.session).waiting.extract(one.waiter.sequence);
    ctx.locks.dequeue(one.request.mapped());
  }
  return found;
}

void reinstate(Context& ctx, Displaced& displaced) {
  const auto& waiter = displaced.waiter;
  ctx.locks.enqueue(waiter.session, waiter.sequence, waiter.owner, displaced.request.mapped());
  ctx.sessions.edit(waiter.session).waiting.insert(std::move(displaced.request));
}

void supersede(Context& ctx, const Displaced& displaced, const Caller& caller) {
  const auto& waiter = displaced.waiter;
  const std::string by(caller.session.who.view());
  const base::Bytes who = ctx.sessions.at(waiter.session).who;
  for (const Wanted& wanted : displaced.request.mapped().locks) {
    ctx.out.events.push_back(RequestSuperseded{wanted.name, waiter.session, who, by});
    ctx.audit(wanted.name, AuditWhat::superseded, Token(), who, "by " + by);
    // The account of the newer request may not be allowed the same members of a pool.
    ctx.freed.push_back(wanted.name);
  }
  abandon_wait(ctx, displaced.request.mapped());
  ctx.reply_late(waiter.session, waiter.sequence, Superseded{by});
}

// With `is_free`, the request is granted unless that would close a cycle.
std::optional<Outcome> enter_queues(Context& ctx, const Caller& caller, Waiting request,
                                    const QueueOptions& options, bool is_free) {
  auto displaced = displace_older(ctx, request, options);
  if (!displaced.empty()) {
    // At level 1 the newest request goes to the end of the queue.
    if (ctx.head.rules().newest_inherits_place && !options.replaces_all)
      request.place.arrival = displaced.front().waiter.place.arrival;
    is_free = is_free || (!ctx.head.grace_period && is_grantable(ctx.locks, request, request.place));
  }
  if (auto refused = try_enqueue(ctx, caller, request, is_free)) {
    for (auto& one : displaced) reinstate(ctx, one);
    for (const Wanted& wanted : request.locks) ctx.locks.forget_if_idle(wanted.name);
    return refused;
  }
  ++ctx.head.last.arrival;
  if (options.once != nullptr) begin_record(ctx, caller, *options.once);
  for (const auto& one : displaced) supersede(ctx, one, caller);
  if (!displaced.empty() || (is_free && request.any() > 0)) {
    for (const Wanted& wanted : request.locks) ctx.freed.push_back(wanted.name);
  }
  std::optional<Outcome> outcome;
  if (is_free) {
    ctx.locks.dequeue(request);
    caller.session.waiting.erase(caller.sequence);
    outcome = grant(ctx, caller, std::move(request), false);
  } else if (request.needs_record()) {
    update_pending_expiry(ctx, request.locks.front().name);
  }
  grant_freed(ctx);
  return outcome;
}

}  // namespace

std::optional<Refused> refuse_contender(const Context& ctx, const Caller& caller, const Waiting& request) {
  std::size_t new_names = 0;
  for (const Wanted& wanted : request.locks) {
    const LockState* lock = ctx.locks.find(wanted.name);
    if (lock == nullptr) ++new_names;
    if (has_other_limit(lock, wanted.mode))
      return refusal(Code::limit_differs, wanted.name, *lock->limit(), base::get<Counted>(wanted.mode).limit);
  }
  if (auto refused = refuse_second_wait(ctx.sessions, caller, request)) return refused;
  if (auto refused = refuse_further_holder(ctx.state, request)) return refused;
  if (new_names > 0 && ctx.locks.names().size() + new_names > ctx.head.limits.locks)
    return refusal(Code::too_many_locks, ctx.head.limits.locks);
  return std::nullopt;
}

std::optional<Outcome> grant_or_enqueue(Context& ctx, const Caller& caller, Waiting request,
                                        const QueueOptions& options) {
  if (auto refused = options.replaces_all ? authorize_replacement(ctx, caller, request) : std::nullopt)
    return std::move(*refused);
  request.place.arrival = ctx.head.last.arrival + 1;
  if (options.replaces_all) request.place.level = std::numeric_limits<std::int32_t>::max();
  const bool is_waiting = owner_is_waiting(ctx.sessions, caller);
  const bool is_next = is_grantable(ctx.locks, request, request.place);
  const bool is_free =
      !ctx.head.grace_period &&
      (is_next || (options.barge && !is_waiting && is_grantable(ctx.locks, request, std::nullopt)));
  // A grant closes no cycle if its owner waits for nothing, or if it overtakes no waiter.
  if (is_free && !options.replaces_all && !(is_waiting && overtakes_a_waiter(ctx.locks, request))) {
    if (options.once != nullptr) begin_record(ctx, caller, *options.once);
    return grant(ctx, caller, std::move(request), false);
  }
  if (!is_free) append_endless_holds(ctx.state, request, ctx.out.wanted_holds);
  if (is_free || options.wait) return enter_queues(ctx, caller, std::move(request), options, is_free);
  if (is_next && !ctx.head.rules().reports_grace_as_holder) return in_grace_period(ctx.head);
  const Obstacle obstacle = obstacle_of(ctx.state, request, ctx.head.stamp);
  return Held{obstacle.holder, obstacle.held_for};
}

std::vector<WaiterId> update_candidates(Context& ctx, const std::string& pool,
                                        const std::vector<std::string>& names) {
  const WaitQueue* queue = ctx.locks.find_pool_queue(pool);
  if (queue == nullptr) return {};
  const auto& members = ctx.pools.members_of(pool);
  std::vector<WaiterId> changed;
  std::set<std::string> freed;
  for (const auto& waiter : *queue) {
    Session& session = ctx.sessions.edit(waiter.session);
    Waiting& request = session.waiting.at(waiter.sequence);
    const auto is_eligible = [&](const std::string& name) {
      const PoolMember* member = ctx.pools.find(name);
      return member != nullptr && !member->drained &&
             matches(request.pool()->choice.labels, member->labels) &&
             ctx.policy().allows(session.by.view(), Right::lock, name);
    };
    bool has_changed = false;
    const auto update = [&](const std::string& name, bool is_candidate) {
      if (is_candidate == std::ranges::binary_search(request.locks, name, {}, &Wanted::name)) return;
      ctx.locks.set_candidate(waiter, request, name, is_candidate);
      freed.insert(name);
      has_changed = true;
    };
    // A request that had too few members is in the queue of none, not even of an unchanged one.
    const bool had_too_few = request.locks.empty() && request.any() > 1;
    if (had_too_few && std::cmp_less(std::ranges::count_if(members, is_eligible), request.any())) continue;
    for (const auto& name : had_too_few ? members : names) update(name, is_eligible(name));
    while (!request.locks.empty() && request.locks.size() < request.any())
      update(std::string(request.locks.back().name), false);
    if (has_changed) changed.emplace_back(waiter.session, waiter.sequence);
  }
  ctx.freed.insert(ctx.freed.end(), freed.begin(), freed.end());
  ctx.returned.insert(ctx.returned.end(), freed.begin(), freed.end());
  return changed;
}

void break_deadlocks(Context& ctx, const std::vector<WaiterId>& waiters) {
  grant_freed(ctx);
  for (auto waiter = waiters.rbegin(); waiter != waiters.rend(); ++waiter) {
    const auto& [id, sequence] = *waiter;
    Session* session = ctx.sessions.edit_if_present(id);
    if (session == nullptr || !session->waiting.contains(sequence)) continue;
    auto deadlock = find_deadlock(ctx.state, *session, ctx.search_steps);
    if (!deadlock) continue;
    ctx.state.access.redact(*deadlock,
                            ctx.head.rules().redacts_for_waiter ? session->by.view() : ctx.account.view());
    withdraw(ctx, session->waiting.extract(sequence).mapped());
    ctx.reply_late(id, sequence, std::move(*deadlock));
  }
  grant_freed(ctx);
}

void refuse_forbidden_waiters(Context& ctx) {
  std::set<std::string> pools;
  for (const auto& [pool, queue] : ctx.locks.pool_queues()) pools.insert(pool);
  refuse_forbidden_waiters(ctx, pools, ctx.locks.waiting_sessions());
}

void refuse_forbidden_waiters(Context& ctx, const std::set<std::string>& pools,
                              const std::set<SessionId>& sessions) {
  if (ctx.locks.waiters() == 0) return;
  std::vector<WaiterId> changed;
  for (const auto& pool : pools)
    std::ranges::copy(update_candidates(ctx, pool, ctx.pools.members_of(pool)), std::back_inserter(changed));
  if (ctx.policy().is_open() && changed.empty()) return;
  std::vector<std::tuple<SessionId, Sequence, Refused>> forbidden;
  for (const SessionId id : sessions) {
    const Session& session = ctx.sessions.at(id);
    for (const auto& [sequence, request] : session.waiting) {
      std::vector<Wanted> pool;
      if (request.pool() != nullptr) pool.push_back({request.first_name()});
      const auto& names = pool.empty() ? request.locks : pool;
      if (const auto* name = ctx.state.access.find_forbidden(session.by.view(), Right::lock, names))
        forbidden.emplace_back(id, sequence, lacks_right(session.by.view(), Right::lock, *name));
    }
  }
  for (auto& [id, sequence, refused] : forbidden) {
    withdraw(ctx, ctx.sessions.edit(id).waiting.extract(sequence).mapped());
    ctx.reply_late(id, sequence, std::move(refused));
  }
  break_deadlocks(ctx, changed);
}

}  // namespace lock
