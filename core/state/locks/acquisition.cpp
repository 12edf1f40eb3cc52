#include "core/state/locks/acquisition.hpp"

#include <algorithm>
#include <utility>

#include "core/state/auth/quota_checks.hpp"
#include "core/state/locks/grants.hpp"
#include "core/state/locks/pool_operations.hpp"
#include "core/state/locks/queueing.hpp"
#include "core/state/locks/reentry.hpp"

namespace lock {
namespace {

// Clears the released terms that the level does not have.
EntryTerms accepted_terms(const Acquire& request, const Rules& rules) {
  EntryTerms terms = request.terms;
  if (!rules.names_entries) terms.origin = {};
  if (!rules.has_owners) terms.owner = {};
  if (!rules.pins_entries || !request.detached) terms.is_pinned = false;
  return terms;
}

// Of a pool, only the names before the first one of another group count.
Waiting to_waiting(const Context& ctx, const Acquire& request) {
  const ShardState& shards = ctx.shards;
  Waiting waiting{request.locks, {}, request.detached, request.note, request.max_hold, request.lock_delay};
  if (request.detached) waiting.detached = allowed_lease(ctx.head, *request.detached);
  if (request.detached && ctx.head.rules().has_provisional_grants) waiting.provisional = request.provisional;
  waiting.terms = accepted_terms(request, ctx.head.rules());
  auto& locks = waiting.locks;
  if (request.members) {
    waiting.kind = ForPool{locks.front().name, request.any, *request.members};
  } else if (request.any == 0) {
    std::ranges::sort(locks, {}, &Wanted::name);
  } else {
    waiting.kind = ForNames{request.any};
    const auto is_unowned = [&](const Wanted& wanted) { return shards.other_owner(wanted.name).has_value(); };
    locks.erase(std::ranges::find_if(locks, is_unowned), locks.end());
  }
  if (const auto* priority = base::get_if<Priority>(&request.queueing)) waiting.place.level = priority->level;
  waiting.newest = base::holds_alternative<Newest>(request.queueing);
  return waiting;
}

std::optional<Refused> refuse_name_count(const Acquire& request, const Limits& limits) {
  const std::size_t size = request.locks.size();
  if (request.members) {
    if (size != 1 || request.locks.front().mode != Mode(Exclusive{}) || request.any == 0 ||
        request.any > limits.names_per_request)
      return refusal(Code::bad_pool_request, limits.names_per_request);
    return refuse_labels(request.members->labels, limits.tuning);
  }
  if (request.any == 0) {
    if (size > 0 && size <= limits.names_per_request) return std::nullopt;
    return refusal(Code::bad_name_count, limits.names_per_request);
  }
  if (size > limits.names_per_pool) return refusal(Code::pool_too_large, limits.names_per_pool);
  if (request.any >= size) return refusal(Code::pool_too_small, request.any, size);
  if (request.any > limits.names_per_request)
    return refusal(Code::pool_share_too_large, limits.names_per_request);
  return std::nullopt;
}

std::optional<Refused> refuse_repeated_name(const std::vector<Wanted>& locks) {
  if (locks.size() < 2) return std::nullopt;
  std::vector<std::string_view> names;
  for (const Wanted& wanted : locks) names.push_back(wanted.name);
  std::ranges::sort(names);
  const auto repeated = std::ranges::adjacent_find(names);
  if (repeated == names.end()) return std::nullopt;
  return refusal(Code::name_given_twice, *repeated);
}

// Returns false only if the caller certainly holds nothing in another group, and waits for nothing.
bool may_have_names_elsewhere(const Context& ctx, const Caller& caller) {
  const Session& session = caller.session;
  return ctx.shards.is_remote(caller.id) || !session.ancestors.empty() || !session.shown.empty() ||
         !session.waiting.empty() || ctx.sessions.has_family(caller.id) ||
         !std::ranges::all_of(session.registrations, &SessionRegistration::is_inactive);
}

// An account that could not break the holders must not remove their successors either.
bool replaces_all_waiters(const Context& ctx, const Acquire& request) {
  const auto* newest = base::get_if<Newest>(&request.queueing);
  return newest != nullptr && newest->replaces_all && request.wait && request.any == 0 &&
         ctx.head.rules().replaces_all_waiters &&
         ctx.state.access.find_forbidden(ctx.account.view(), Right::break_holds, request.locks) == nullptr;
}

// This is the common case, which needs no further check.
bool is_uncontended(const Context& ctx, const Waiting& request) {
  const auto is_in_use = [&](const Wanted& wanted) { return ctx.locks.find(wanted.name) != nullptr; };
  return !ctx.head.grace_period && ctx.locks.names().size() + request.locks.size() <= ctx.head.limits.locks &&
         std::ranges::none_of(request.locks, is_in_use);
}

// A caller that holds a matching member re-acquires it, even if it is drained.
std::optional<Outcome> acquire_members(Context& ctx, const Caller& caller, Waiting request,
                                       const QueueOptions& options) {
  const ForPool& pool = *request.pool();
  if (ctx.pools.members_of(pool.name).empty()) return refusal(Code::no_such_pool, pool.name);
  request.locks = matching_members(ctx, pool);
  if (request.locks.size() < pool.any) return refusal(Code::too_few_members, pool.name, request.locks.size());
  if (auto outcome = reenter(ctx, caller, request)) return outcome;
  std::erase_if(request.locks,
                [&](const Wanted& wanted) { return ctx.pools.find(wanted.name)->drained.has_value(); });
  // It would keep the enabled members idle for as long as the others are drained.
  if (request.locks.size() < pool.any) request.locks.clear();
  if (auto refused = refuse_locks_over_quota(ctx.state, request)) return std::move(*refused);
  if (auto refused = refuse_contender(ctx, caller, request)) return std::move(*refused);
  return grant_or_enqueue(ctx, caller, std::move(request), options);
}

std::optional<Refused> refuse_malformed(const Acquire& request, const Header& head) {
  const Limits& limits = head.limits;
  if (auto refused = refuse_name_count(request, limits)) return refused;
  for (const Wanted& wanted : request.locks) {
    if (const auto name = check_name(wanted.name); !name) return name.failure();
    const auto* counted = base::get_if<Counted>(&wanted.mode);
    if (counted != nullptr && counted->limit == 0) return refusal(Code::zero_limit, wanted.name);
  }
  if (request.note.size() > limits.text_bytes) return refusal(Code::note_too_long, limits.text_bytes);
  if (request.terms.owner.size() > (request.detached ? kOwnerBytesMax : 0))
    return refusal(Code::bad_owner, kOwnerBytesMax);
  if (auto refused = request.detached ? refuse_lease(head, *request.detached) : std::nullopt) return refused;
  if (request.max_hold && (*request.max_hold < limits.ttl_min || *request.max_hold > limits.record_ttl_max))
    return refusal(Code::bad_max_hold, limits.ttl_min, limits.record_ttl_max);
  if (request.lock_delay < Millis(0) || request.lock_delay > limits.lock_delay_max)
    return refusal(Code::bad_lock_delay, limits.lock_delay_max);
  return std::nullopt;
}

}  // namespace

bool needs_all_names(const Context& ctx, const Caller& caller, const Acquire& request) {
  if (refuse_malformed(request, ctx.head)) return false;
  // A caller that holds a name of the pool re-acquires it, wherever the name is in the list.
  if (request.any == 0 || !ctx.head.rules().acquires_any_across_groups || request.terms.owner.size() != 0 ||
      may_have_names_elsewhere(ctx, caller))
    return true;
  const auto is_held = [&](const Wanted& wanted) {
    return find_reentrant(ctx, caller, wanted.name) != nullptr;
  };
  if (std::ranges::any_of(request.locks, is_held)) return true;
  Waiting owned = to_waiting(ctx, request);
  owned.place.arrival = ctx.head.last.arrival + 1;
  return ctx.head.grace_period || !is_grantable(ctx.locks, owned, owned.place);
}

std::optional<Outcome> execute(Context& ctx, const Caller& caller, const Acquire& request) {
  if (auto refused = refuse_malformed(request, ctx.head)) return std::move(*refused);
  if (auto refused = refuse_repeated_name(request.locks)) return std::move(*refused);
  Waiting waiting = to_waiting(ctx, request);
  if (waiting.terms.origin.size() > kOriginBytesMax) return refusal(Code::origin_too_long, kOriginBytesMax);
  QueueOptions options{request.wait, base::holds_alternative<Barge>(request.queueing)};
  options.replaces_all = replaces_all_waiters(ctx, request);
  if (request.members) return acquire_members(ctx, caller, std::move(waiting), options);
  if (auto refused = refuse_locks_over_quota(ctx.state, waiting)) return std::move(*refused);
  if (is_uncontended(ctx, waiting)) return grant(ctx, caller, std::move(waiting), false);
  if (auto outcome = reenter(ctx, caller, waiting)) return outcome;
  if (auto refused = refuse_contender(ctx, caller, waiting)) return std::move(*refused);
  return grant_or_enqueue(ctx, caller, std::move(waiting), options);
}

}  // namespace lock
