#include "sim/client/limit_changes.hpp"

#include <iterator>

namespace sim {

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

}  // namespace sim
