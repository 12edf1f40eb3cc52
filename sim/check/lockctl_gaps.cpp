#include "sim/check/lockctl_gaps.hpp"

#include <limits>
#include <set>
#include <string_view>
#include <utility>

#include "sim/check/models/callers.hpp"
#include "sim/check/occupancy.hpp"

namespace check {

namespace {

// Without --keep, lockctl 0.2.0 records its limit on the age of an outcome as `keep_ms`.
constexpr std::uint64_t kDefaultFreshMs = 20 * 3600 * 1000;

// Returns a request that waited during `witness` and then gave up. Its client is that of no other line.
Operation unrecorded_waiter(const Operation& witness, Op request) {
  return {~witness.client, witness.key, std::move(request), witness.start, witness.end, NotGranted{}};
}

// lockctl 0.1.0 omits a request that gave up. Until then it could supersede others and keep them out.
void add_lock_waiter(const Operation& denied, const Occupancy& occupancy, History& filled) {
  const Acquire& request = *lock_request(denied);
  if (outcome<NotGranted>(denied)->superseded) {
    filled.push_back(unrecorded_waiter(denied, request));
    filled.back().group = denied.group;
    return;
  }
  // A request waits only while some name is in use.
  if (request.wait || occupancy.all_users(denied) <= 1) return;
  Acquire waiter;
  waiter.level = std::numeric_limits<std::int64_t>::max();
  filled.push_back(unrecorded_waiter(denied, waiter));
  if (occupancy.all_users(denied) > occupancy.users(denied.key, denied)) filled.back().group = 0;
}

}  // namespace

History with_lockctl_gaps_filled(const History& history) {
  std::set<std::string_view> set_to_pending;
  for (const auto& operation : history) {
    const auto* set = get_if<StatusSet>(&operation.op);
    if (set && set->state == "pending") set_to_pending.insert(operation.key);
  }
  const Occupancy occupancy(history);
  History filled;
  for (const auto& operation : history) {
    filled.push_back(operation);
    if (!is_from_lockctl(operation) || (operation.asker && operation.asker->level > 0)) continue;
    auto* once = get_if<Once>(&filled.back().op);
    if (once && once->keep_ms == kDefaultFreshMs && once->fresh_ms == 0) once->fresh_ms = kDefaultFreshMs;
    if (outcome<NotGranted>(operation) && is_from_first_lockctl(operation))
      add_lock_waiter(operation, occupancy, filled);
    // Both releases omit a `once` that gave up. It leaves a pending record, whose options are unknown.
    const auto* seen = outcome<StatusSeen>(operation);
    if (seen && seen->record && seen->record->state == "pending" && !seen->record->token &&
        !set_to_pending.contains(operation.key))
      filled.push_back(unrecorded_waiter(operation, Once{0, 1, true, "", true, {}, 1}));
  }
  return filled;
}

}  // namespace check
