#include "sim/client/limit_changes.hpp"

#include <algorithm>
#include <iterator>
#include <map>

namespace sim {
namespace {

// Returns the default of each limit that the refusal names, by the position of its argument.
std::map<std::size_t, std::size_t> default_limits_in(const lock::Refused& refused) {
  using enum lock::Code;
  constexpr lock::Limits kDefaults;
  if (refused.code == too_many_sessions) return {{0, kDefaults.sessions}};
  if (refused.code == session_share_used) return {{1, kDefaults.sessions}};
  if (refused.code == too_many_locks) return {{0, kDefaults.locks}};
  if (refused.code == too_many_waiters) return {{0, kDefaults.waiters}};
  if (refused.code == wait_queue_full) return {{0, kDefaults.waiters_per_lock}};
  if (refused.code == records_full) return {{2, kDefaults.records}, {3, kDefaults.record_bytes}};
  if (refused.code == records_and_keys_full) return {{3, kDefaults.records}, {4, kDefaults.record_bytes}};
  return {};
}

}  // namespace

// Limits that expire records or shorten a lock delay are left out, because clients would not learn of it.
lock::Setting random_limit(RandomStream& random) {
  struct Limit {
    const char* name;
    std::uint64_t tight;
  };
  static constexpr Limit kLimits[] = {
      {"attempts_max", 100}, {"entries_per_hold", 2}, {"names_per_request", 2}, {"replies_per_session", 4},
      {"sessions", 6},       {"ttl_min", 3'000},      {"waiters", 3},           {"waiters_per_lock", 2}};
  const auto& limit = kLimits[random.below(std::size(kLimits))];
  if (random.chance(500'000)) return {limit.name, limit.tight};
  for (const auto& usual : lock::settings_of(lock::Limits{})) {
    if (usual.name == limit.name) return usual;
  }
  return {limit.name, limit.tight};
}

bool is_at_limit(const lock::Refused& refused) {
  return !default_limits_in(refused).empty();
}

bool names_lowered_limit(const lock::Refused& refused) {
  return std::ranges::any_of(default_limits_in(refused), [&](const auto& limit) {
    return refused.arguments.at(limit.first) != std::to_string(limit.second);
  });
}

}  // namespace sim
