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

constexpr bool are_relatives(ClusterId one, ClusterId other) {
  return one && other && one != other && family_of(one) == family_of(other);
}

// What a server reports of its first group. The index is 0 if it is unknown, or if the log is still empty.
struct ClusterLog {
  ClusterId cluster;
  std::uint64_t last_index = 0;
};

// A restore or a recovery begins its log beyond the logs of all earlier clusters of the family
// (node::first_index_of()).
constexpr bool is_successor(const ClusterLog& later, const ClusterLog& earlier) {
  return are_relatives(later.cluster, earlier.cluster) && earlier.last_index != 0 &&
         later.last_index > earlier.last_index;
}

// Returns an id of the same family that is neither 0 nor `predecessor`.
constexpr ClusterId successor_of(ClusterId predecessor, std::uint64_t random) {
  constexpr auto kPrefixes = std::numeric_limits<std::uint64_t>::max() / kClusterFamilies;
  auto prefix = 1 + random % (kPrefixes - 2);
  if (prefix >= predecessor.value / kClusterFamilies) ++prefix;
  return ClusterId(prefix * kClusterFamilies + family_of(predecessor));
}

}  // namespace base
