// A restore or a recovery creates a cluster with a new id, but with the detached holds of its predecessor.
// The two ids end in the same nine decimal digits, which are their family. A cluster of the same family has
// replaced another only if it is at the same endpoints. Otherwise it may be a copy with holders of its own.
#pragma once

#include <cstdint>
#include <limits>

#include "core/base/id.hpp"

namespace base {

inline constexpr std::uint64_t kClusterFamilies = 1'000'000'000;

constexpr std::uint64_t family_of(ClusterId cluster) {
  return cluster.value % kClusterFamilies;
}

// Returns an id of the same family that is neither 0 nor `predecessor`.
constexpr ClusterId successor_of(ClusterId predecessor, std::uint64_t random) {
  constexpr auto kPrefixes = std::numeric_limits<std::uint64_t>::max() / kClusterFamilies;
  auto prefix = 1 + random % (kPrefixes - 2);
  if (prefix >= predecessor.value / kClusterFamilies) ++prefix;
  return ClusterId(prefix * kClusterFamilies + family_of(predecessor));
}

}  // namespace base
