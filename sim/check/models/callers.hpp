// What a history reveals about callers: which entries of a hold they own and which holds they may re-acquire.
#pragma once

#include <algorithm>

#include "sim/check/history/timeline.hpp"

namespace check {

// Returns the token of the hold that the operation ends, downgrades or removes an entry from.
inline std::optional<Token> ended_by(const Operation& operation) {
  return token_in<Release, Leave, Downgrade, Break>(operation.op);
}

// Returns what an Acquire or a Once requests of the lock, or nullptr for other operations. A run of a job is
// an exclusive hold.
inline const Acquire* lock_request(const Operation& operation) {
  const auto* once = get_if<Once>(&operation.op);
  if (!once) return get_if<Acquire>(&operation.op);
  static const Acquire kWaiting{true, std::nullopt};
  static const Acquire kImmediate{false, std::nullopt};
  return once->wait ? &kWaiting : &kImmediate;
}

// A request for a pool with members has the pool's name as the only entry of `of`. A list has at least two.
inline bool is_for_members(const Acquire& request) {
  return request.any > 0 && request.of.size() == 1;
}

// Returns the token that an Acquire or a Once was granted.
inline std::optional<Token> granted_token(const Operation& operation) {
  if (const auto* granted = outcome<Granted>(operation)) return granted->token;
  const auto* run = outcome<Run>(operation);
  return run ? std::optional(run->token) : std::nullopt;
}

inline bool is_reentry(const Operation& operation) {
  const auto* granted = outcome<Granted>(operation);
  return granted && granted->entries() > 1;
}

// Returns the token of the hold that the operation created.
inline std::optional<Token> new_token(const Operation& operation) {
  return is_reentry(operation) ? std::nullopt : granted_token(operation);
}

// Returns whether the reply says that the hold or the entry did not exist.
inline bool has_failed(const Operation& operation) {
  const auto* stood = outcome<Stood>(operation);
  return stood && !stood->yes;
}

// From level 4, the servers turn such a record into `lost` after its hold has failed.
inline bool may_become_lost(const StatusSet& written) {
  return written.state == "running" && written.token;
}

inline bool is_lost_form(const StatusSet& written, const RecordSeen& seen) {
  return may_become_lost(written) && seen.state == "lost" && seen.token == written.token &&
         seen.code == written.code && seen.value == written.value;
}

// Returns whether `lockctl --history` wrote the operation. Every release numbers a client with the time of
// its creation in microseconds, followed by 22 bits of the process id.
inline bool is_from_lockctl(const Operation& operation) {
  constexpr std::int64_t kSlackUs = 1'000'000;
  const auto created_us = static_cast<std::int64_t>(operation.client >> 22);
  return created_us >= 1'000 && (!operation.end || created_us <= *operation.end / 1'000 + kSlackUs);
}

// Returns whether lockctl 0.4.0 or older wrote the result. Later versions write a level in each such line.
inline bool is_from_older_lockctl(const Operation& operation) {
  return operation.ret && is_from_lockctl(operation) && (!operation.asker || operation.asker->level == 0);
}

// lockctl 0.1.0 records neither sessions nor the requests that it gave up.
inline bool is_from_first_lockctl(const Operation& operation) {
  return !operation.asker && is_from_lockctl(operation);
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

// Returns whether the caller may run under the session of `above`.
inline bool runs_under(const Item& caller, const Item& above) {
  const auto& x = caller.operation->asker;
  const auto& y = above.operation->asker;
  if (is_from_first_lockctl(*caller.operation)) return true;
  if (x && is_from_first_lockctl(*above.operation)) return !x->under.empty();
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
