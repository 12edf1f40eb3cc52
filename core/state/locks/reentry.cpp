#include "core/state/locks/reentry.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/api/modes.hpp"
#include "core/state/locks/grants.hpp"
#include "core/state/views/loans.hpp"

namespace lock {
namespace {

const Holding* find_held(const Context& ctx, const Caller& caller, const Waiting& request,
                         const std::string& name) {
  const Holding* owned = ctx.locks.find_owned(name, request.terms.owner.view(), caller.session.by.view());
  return owned != nullptr ? owned : find_reentrant(ctx, caller, name);
}

// Returns the names of a pool that belong to the same hold as the first one that the caller holds. An owner
// gets its own names again, even if an enclosing hold has earlier ones.
std::vector<Wanted> held_of_pool(const Context& ctx, const Caller& caller, const Waiting& request) {
  const auto is_owned = [&](const Wanted& wanted) {
    return ctx.locks.find_owned(wanted.name, request.terms.owner.view(), caller.session.by.view()) != nullptr;
  };
  const bool only_owned =
      ctx.head.rules().lends_to_one_caller && std::ranges::any_of(request.locks, is_owned);
  std::vector<Wanted> held;
  std::optional<Token> token;
  for (const Wanted& wanted : request.locks) {
    if (only_owned && !is_owned(wanted)) continue;
    const Holding* holding = find_held(ctx, caller, request, wanted.name);
    if (holding == nullptr || token.value_or(holding->token) != holding->token) continue;
    token = holding->token;
    if (held.size() < request.any()) held.push_back(wanted);
  }
  std::ranges::sort(held, {}, &Wanted::name);
  return held;
}

Granted add_entry(Context& ctx, const Caller& caller, const Waiting& request,
                  const std::vector<Wanted>& names, Token token) {
  Hold& hold = ctx.locks.edit_hold(token);
  HoldEntry entry = new_entry(caller, request, false);
  if (ctx.head.rules().nests_by_entries) {
    entry.locks = names;
    if (request.max_hold) entry.max_end = ctx.head.stamp + *request.max_hold;
    hold.lock_delay = std::max(hold.lock_delay, request.lock_delay);
  }
  const bool has_lease = entry.has_lease();
  ctx.locks.add_entry(token, std::move(entry), ctx.sessions);
  if (has_lease) ctx.locks.extend_lease(token, ctx.head.stamp + *request.detached);
  for (const Wanted& wanted : names)
    ctx.audit(wanted.name, AuditWhat::reentered, token, caller.session.who, request.note);
  Granted granted = granted_reply(ctx, caller, token, hold, request, names);
  answer_waiters_of_owner(ctx, token, request.terms.owner);
  return granted;
}

// The caller relies on the entry from now on, so it must not end with the session that has acquired it.
Granted grant_again(Context& ctx, const Caller& caller, const Waiting& request,
                    const std::vector<Wanted>& names, Token token, HoldEntry entry) {
  confirm_grant(ctx, token, entry.session, entry.acquire);
  if (request.detached == kNoExpiry) {
    entry.is_endless = true;
    ctx.locks.make_endless(token, {entry.session, entry.acquire});
  } else {
    ctx.locks.extend_lease(token, ctx.head.stamp + *request.detached);
  }
  const Hold& hold = ctx.locks.holds().at(token);
  Granted granted = granted_reply(ctx, caller, token, hold, request, names, &entry);
  granted.is_provisional = false;
  granted.existing = {entry.session, entry.acquire};
  return granted;
}

Outcome add_entry_if_possible(Context& ctx, const Caller& caller, const Waiting& request, const Loan& loan) {
  const std::size_t entries = ctx.locks.holds().at(loan.token).entries.size();
  if (entries >= ctx.head.limits.entries_per_hold)
    return refusal(Code::too_many_entries, entries, loan.token);
  return add_entry(ctx, caller, request, loan.names, loan.token);
}

// `execute` gets the request after it has left its queues, and returns its outcome.
void answer_waiter(Context& ctx, SessionId id, Sequence sequence, auto execute) {
  Session& session = ctx.sessions.edit(id);
  const auto node = session.waiting.extract(sequence);
  withdraw(ctx, node.mapped());
  Outcome outcome = execute(Caller{id, session, sequence}, node.mapped());
  if (auto* granted = base::get_if<Granted>(&outcome)) granted->waited = true;
  ctx.reply_late(id, sequence, std::move(outcome));
}

std::optional<Outcome> reenter_names(Context& ctx, const Caller& caller, const Waiting& request,
                                     const std::vector<Wanted>& names) {
  std::optional<Token> token;
  std::size_t held = 0;
  const Wanted* other_mode = nullptr;
  const Wanted* upgrade = nullptr;
  for (const Wanted& wanted : names) {
    const Holding* holding = find_held(ctx, caller, request, wanted.name);
    if (holding == nullptr) continue;
    token = token.value_or(holding->token);
    if (holding->token == *token) ++held;
    if (covers(holding->mode, wanted.mode)) continue;
    other_mode = &wanted;
    if (upgrade == nullptr && base::holds_alternative<Shared>(holding->mode) &&
        base::holds_alternative<Exclusive>(wanted.mode))
      upgrade = &wanted;
  }
  if (!token) return std::nullopt;
  if (held < (request.any() > 0 ? request.any() : names.size()))
    return refusal(Code::holds_some_names, *token);
  const Hold& hold = ctx.locks.holds().at(*token);
  if (hold.is_run()) return refusal(Code::holds_as_once, *token);
  if (upgrade != nullptr) return Deadlock{{{std::string(caller.session.who.view()), upgrade->name}}};
  if (other_mode != nullptr) return refusal(Code::holds_in_other_mode, other_mode->name, *token);
  const auto entry_of_owner = [&](const Wanted& wanted) {
    return find_owned(hold.entries, request.terms.owner.view(), wanted.name);
  };
  const HoldEntry* owned = entry_of_owner(names.front());
  if (std::ranges::any_of(names, [&](const Wanted& wanted) { return entry_of_owner(wanted) != owned; }))
    return refusal(Code::holds_some_names, *token);
  if (owned != nullptr) return grant_again(ctx, caller, request, names, *token, *owned);
  std::optional<Loan> loan = Loan{*token, names};
  if (is_lent_to_another(ctx.state, caller.id, request, *loan))
    loan = find_loan(ctx.state, caller.id, request);
  if (!loan) return std::nullopt;
  return add_entry_if_possible(ctx, caller, request, *loan);
}

}  // namespace

// A session has a higher id than its ancestors only if one group has opened them all.
SessionId nearest_ancestor(const Context& ctx, const Session& session,
                           const std::function<bool(SessionId)>& qualifies) {
  SessionId nearest;
  for (auto id = session.ancestors.rbegin(); id != session.ancestors.rend(); ++id) {
    const Session* other = ctx.head.rules().orders_ancestors ? ctx.sessions.find(*id) : nullptr;
    const bool is_nearer = !nearest || (other && std::ranges::binary_search(other->ancestors, nearest));
    if (is_nearer && qualifies(*id)) nearest = *id;
  }
  return nearest;
}

const Holding* find_reentrant(const Context& ctx, const Caller& caller, const std::string& name) {
  const LockState* lock = ctx.locks.find(name);
  if (lock == nullptr || lock->holders.empty()) return nullptr;
  const Session& session = caller.session;
  if (!ctx.head.rules().nests_by_entries) return lock->holding_of(session.owner);
  if (const Holding* own = holding_of_session(ctx.state, caller.id, *lock)) return own;
  const SessionId ancestor = nearest_ancestor(ctx, session, [&](SessionId id) {
    const Holding* holding = holding_of_session(ctx.state, id, *lock);
    // The ancestor may have been anonymous when this session was opened under it.
    return holding != nullptr && ctx.may_use(ctx.locks.holds().at(holding->token).by);
  });
  if (ancestor) return holding_of_session(ctx.state, ancestor, *lock);
  for (const Token token : session.shown) {
    const Holding* holding = lock->find(token);
    if (holding == nullptr) continue;
    const Hold& hold = ctx.locks.holds().at(token);
    if (hold.is_detached() && ctx.may_use(hold.by)) return holding;
  }
  return nullptr;
}

std::optional<Outcome> reenter(Context& ctx, const Caller& caller, const Waiting& request) {
  if (request.any() == 0) return reenter_names(ctx, caller, request, request.locks);
  return reenter_names(ctx, caller, request, held_of_pool(ctx, caller, request));
}

void answer_waiters_of_owner(Context& ctx, Token token, const base::Bytes& owner) {
  if (owner.size() == 0) return;
  std::set<std::pair<SessionId, Sequence>> waiters;
  const Hold& hold = ctx.locks.holds().at(token);
  for (const Wanted& wanted : hold.locks) {
    if (find_owned(hold.entries, owner.view(), wanted.name) == nullptr) continue;
    for (const auto& waiter : ctx.locks.find(wanted.name)->queue) {
      if (ctx.sessions.request_of(waiter).terms.owner == owner &&
          ctx.sessions.at(waiter.session).by == hold.by)
        waiters.emplace(waiter.session, waiter.sequence);
    }
  }
  for (const auto& [id, sequence] : waiters) {
    // An earlier one may have added an entry to another hold, and so have answered this one.
    if (!ctx.sessions.at(id).waiting.contains(sequence)) continue;
    answer_waiter(ctx, id, sequence, [&](const Caller& caller, const Waiting& request) {
      return reenter(ctx, caller, request).value();
    });
  }
}

void lend_to_waiters(Context& ctx, const std::string& name) {
  const LockState* lock = ctx.locks.find(name);
  if (!ctx.head.rules().lends_to_one_caller || lock == nullptr || lock->holders.empty()) return;
  for (const auto& waiter : std::vector(lock->queue.begin(), lock->queue.end())) {
    const auto& waiting = ctx.sessions.at(waiter.session).waiting;
    // The grant to an owner answers its other waiters.
    const auto found = waiting.find(waiter.sequence);
    const auto loan =
        found == waiting.end() ? std::nullopt : find_loan(ctx.state, waiter.session, found->second);
    if (!loan) continue;
    answer_waiter(ctx, waiter.session, waiter.sequence, [&](const Caller& caller, const Waiting& request) {
      // The audit trail names the account of the waiter.
      const auto account = std::exchange(ctx.account, caller.session.by);
      Outcome outcome = add_entry_if_possible(ctx, caller, request, *loan);
      ctx.account = account;
      return outcome;
    });
  }
}

}  // namespace lock
