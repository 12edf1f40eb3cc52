// Which tokens and revisions a group gives out. Holds and records move between groups with their numbers, so
// no two groups may give out the same one. They also skip as few as they can, because a restore relies on the
// counters staying behind the wall clock (node/epoch.hpp).
#pragma once

#include <cstdint>

#include "core/api/placement.hpp"
#include "core/base/level.hpp"

namespace lock {

// The numbers that leave `offset` when divided by `stride`.
struct Lane {
  std::uint64_t stride = 1;
  std::uint64_t offset = 0;

  std::uint64_t next_after(std::uint64_t last) const;
};

// The lane of the n-th group that a cluster has added since it was founded or restored; the first group is 0.
Lane dense_lane(std::uint64_t n);
// `placement` is null in a cluster that has never had a second group.
Lane lane_of(const Placement* placement, base::Level level);

}  // namespace lock
