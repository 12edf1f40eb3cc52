// What a history reveals about callers: which entries of a hold they own and which holds they may re-acquire.
#pragma once

#include <algorithm>

#include "sim/check/history/timeline.hpp"

namespace check {

// Returns the token of the hold that the operation ends, downgrades or removes an entry from.
inline std::optional<Token> ended_by(const Operation& operation) {
  return token_in<Release, Leave, Downgrade, Break>(operation.op);
}

// In a history without sessions each client is one session, and continues under a new client number after a
// call with an unknown outcome.
inline bool is_same_session(const Item& a, const Item& b) {
  const auto& x = a.operation->asker;
  const auto& y = b.operation->asker;
  if (x && y) return x->session == y->session;
  return a.operation->client == b.operation->client || a.client_until <= b.client_since ||
         b.client_until <= a.client_since;
}

// Returns true only if the entry certainly belongs to the caller.
inline bool is_own_entry(const Item& caller, const Item& granted) {
  const auto& x = caller.operation->asker;
  const auto& y = granted.operation->asker;
  return x && y ? x->session == y->session : caller.operation->client == granted.operation->client;
}

inline bool runs_under(const Item& caller, const Item& above) {
  const auto& x = caller.operation->asker;
  const auto& y = above.operation->asker;
  return x && y && std::ranges::find(x->under, y->session) != x->under.end();
}

// Returns whether the cluster may have been at level 1. There all sessions under one root are one owner, and
// a release ends the hold for all of them.
inline bool may_be_at_first_level(const Item& caller) {
  const auto& asker = caller.operation->asker;
  return !asker || asker->level < 2;
}

inline std::uint64_t root_of(const Asker& asker) {
  return asker.under.empty() ? asker.session : asker.under.front();
}

inline bool has_same_root(const Item& a, const Item& b) {
  const auto& x = a.operation->asker;
  const auto& y = b.operation->asker;
  return x && y && root_of(*x) == root_of(*y);
}

inline bool is_detached(const Item& granted) {
  const auto* acquire = get_if<Acquire>(&granted.operation->op);
  return acquire && acquire->detached_ms;
}

// Returns whether this operation leaves it possible that sessions other than the grantee share a hold.
inline bool may_share_holds(const Item& caller) {
  if (!holds_alternative<Acquire>(caller.operation->op) && !ended_by(*caller.operation)) return false;
  const auto& asker = caller.operation->asker;
  return !asker || !asker->under.empty() || is_detached(caller);
}

inline bool shows(const Item& caller, Token token) {
  const auto& asker = caller.operation->asker;
  return asker && std::ranges::find(asker->shown, token) != asker->shown.end();
}

// Returns whether `entry` allows the caller to re-acquire the hold.
inline bool may_reacquire(const Item& caller, const Item& entry, Token token) {
  return is_same_session(caller, entry) || runs_under(caller, entry) ||
         (is_detached(entry) && shows(caller, token)) ||
         (may_be_at_first_level(caller) && has_same_root(caller, entry));
}

}  // namespace check
