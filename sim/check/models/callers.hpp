// Who asked, as far as a history tells: whose entries of a hold are his, and which holds he may enter.
#pragma once

#include <algorithm>

#include "sim/check/history/timeline.hpp"

namespace check {

// Whose hold it ends, weakens, or leaves with an entry less.
inline std::optional<Token> ended_by(const Operation& operation) {
  return token_in<Release, Leave, Downgrade, Break>(operation.op);
}

// Where a history doesn't tell sessions, a client is one, and goes on under another number after a call
// without an outcome.
inline bool is_same_session(const Item& a, const Item& b) {
  const auto& x = a.operation->asker;
  const auto& y = b.operation->asker;
  if (x && y) return x->session == y->session;
  return a.operation->client == b.operation->client || a.client_until <= b.client_since ||
         b.client_until <= a.client_since;
}

// Only where that is certain.
inline bool is_his(const Item& caller, const Item& granted) {
  const auto& x = caller.operation->asker;
  const auto& y = granted.operation->asker;
  return x && y ? x->session == y->session : caller.operation->client == granted.operation->client;
}

inline bool runs_under(const Item& caller, const Item& above) {
  const auto& x = caller.operation->asker;
  const auto& y = above.operation->asker;
  return x && y && std::ranges::find(x->under, y->session) != x->under.end();
}

// Whether the cluster may have been at its first level then: there all that run under one root are one owner,
// and a release ends the hold for all of them.
inline bool may_be_at_first_level(const Item& caller) {
  const auto& asker = caller.operation->asker;
  return !asker || asker->level < 2;
}

inline std::uint64_t root_of(const Asker& asker) {
  return asker.under.empty() ? asker.session : asker.under.front();
}

inline bool is_one_family(const Item& a, const Item& b) {
  const auto& x = a.operation->asker;
  const auto& y = b.operation->asker;
  return x && y && root_of(*x) == root_of(*y);
}

inline bool is_detached(const Item& granted) {
  const auto* acquire = get_if<Acquire>(&granted.operation->op);
  return acquire && acquire->detached_ms;
}

// Whether others than who was granted it may have a part in a hold, for all that this operation tells.
inline bool may_share_holds(const Item& caller) {
  if (!holds_alternative<Acquire>(caller.operation->op) && !ended_by(*caller.operation)) return false;
  const auto& asker = caller.operation->asker;
  return !asker || !asker->under.empty() || is_detached(caller);
}

inline bool shows(const Item& caller, Token token) {
  const auto& asker = caller.operation->asker;
  return asker && std::ranges::find(asker->shown, token) != asker->shown.end();
}

// Whether who was granted `entry` lets the caller in.
inline bool may_enter(const Item& caller, const Item& entry, Token token) {
  return is_same_session(caller, entry) || runs_under(caller, entry) ||
         (is_detached(entry) && shows(caller, token)) ||
         (may_be_at_first_level(caller) && is_one_family(caller, entry));
}

}  // namespace check
