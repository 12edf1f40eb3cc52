// The replicated state of one group. Copying it takes microseconds whatever its size, because a copy shares
// what neither side has changed (base/cow_map.hpp).
#pragma once

#include "core/state/parts/access_control.hpp"
#include "core/state/parts/audit.hpp"
#include "core/state/parts/job_table.hpp"
#include "core/state/parts/key_store.hpp"
#include "core/state/parts/record_store.hpp"

namespace lock {

struct State {
  Header head;
  ShardState shards = {};
  AccessControl access = {};
  SessionTable sessions = {};
  LockTable locks = {};
  RecordStore records = {};
  KeyStore keys = {};
  Audit audit = {};
  JobTable jobs = {};
  PoolTable pools = {};

  // Returns the earliest expiry of any part, with the name of its record or key; null if nothing expires.
  const ExpiryQueue::Entries::value_type* next_expiry(bool of_temporary_sessions_too = true) const;
  // Returns 0 if the request has a nonce that names no session.
  SessionId session_of(const Sequenced& request) const;
  // `quota` is an index into Policy::State::quotas.
  Usage usage(std::size_t quota) const;
  // Counts the usage of new quotas. From level 4 it takes only the first step of that.
  void set_policy(Policy policy);
  // Requires that the state has no rows yet.
  Invalid restore_policy(Policy policy, UncountedQuotas uncounted);
  // Takes the next step for Header::uncounted_quotas.
  void count_quotas();

  // A request for a pool must wait only for enabled members of that pool.
  Invalid validate_pool_waiters() const;
  std::uint64_t digest() const;
  void check() const;
  bool shed(std::size_t budget);
};

}  // namespace lock
