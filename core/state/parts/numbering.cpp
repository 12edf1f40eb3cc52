#include "core/state/parts/numbering.hpp"

namespace lock {

std::uint64_t Lane::next_after(std::uint64_t last) const {
  const std::uint64_t next = last / stride * stride + offset;
  return next > last ? next : next + stride;
}

// 16 groups share the multiples of 4, the next 64 the other even numbers, and the rest the odd ones. No lane
// depends on how many groups there are, so adding one needs no agreement with the others.
Lane dense_lane(std::uint64_t n) {
  static_assert(kGroups <= 80 + 1'024);
  if (n < 16) return {64, 4 * n};
  if (n < 80) return {256, 4 * (n - 16) + 2};
  return {2'048, 2 * (n - 80) + 1};
}

Lane lane_of(const Placement* placement, base::Level level) {
  if (placement == nullptr || !placement->last) return {};
  const std::uint64_t self = placement->self.value;
  if (Rules::at(level).forgets_removed_groups && placement->last == placement->gone) return {};
  if (!placement->has_dense_lanes) return {kGroups, self};
  return dense_lane(self == 0 ? 0 : self - placement->gone.value);
}

}  // namespace lock
