// Which tokens and revisions a group issues. Holds and records keep their numbers when they move, so no two
// groups may issue the same one. Groups also skip as few numbers as they can, because a restore relies on the
// counters staying below the wall clock (node/writes/epoch.hpp).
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
