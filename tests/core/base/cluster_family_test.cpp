#include "core/base/cluster_family.hpp"

#include <gtest/gtest.h>

namespace base {

TEST(ClusterFamily, ASuccessorHasAnotherIdOfTheSameFamily) {
  constexpr auto kMax = std::numeric_limits<std::uint64_t>::max();
  constexpr auto kLastPrefix = kMax / kClusterFamilies;
  constexpr std::uint64_t kIds[] = {0, 1, kClusterFamilies, kLastPrefix * kClusterFamilies - 1, kMax};
  constexpr std::uint64_t kDraws[] = {0, 1, kLastPrefix - 3, kLastPrefix - 2, kLastPrefix - 1, kMax};
  for (const auto id : kIds) {
    for (const auto random : kDraws) {
      const auto successor = successor_of(ClusterId(id), random);
      EXPECT_NE(successor.value, 0u);
      EXPECT_NE(successor.value, id);
      EXPECT_EQ(family_of(successor), family_of(ClusterId(id)));
    }
  }
}

}  // namespace base
