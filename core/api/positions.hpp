// The progress of a watch or an audit trail over several groups, each of which has its own numbering.
#pragma once

#include <cstdint>
#include <map>

#include "core/base/id.hpp"

namespace lock {

using Positions = std::map<base::GroupId, std::uint64_t>;

// A watch's position is a log index with the group's number in the upper bits, so that `--since` identifies
// the log. In the first group it equals the index. Every position is below 2^53, which JSON preserves.
inline constexpr int kIndexBits = 42;
inline constexpr base::GroupId kNoGroup{1'024};
constexpr std::uint64_t position_in(base::GroupId group, std::uint64_t index) {
  return group.value << kIndexBits | index;
}
constexpr base::GroupId group_at(std::uint64_t position) {
  return base::GroupId(position >> kIndexBits);
}
constexpr std::uint64_t index_at(std::uint64_t position) {
  return position & ((std::uint64_t{1} << kIndexBits) - 1);
}

// Returns one number that represents a watch's positions and rises with each of them. For several positions
// it is a position in a group that cannot exist.
inline std::uint64_t position_of(const Positions& positions) {
  if (positions.size() == 1) return positions.begin()->second;
  std::uint64_t sum = position_in(kNoGroup, 0);
  for (const auto& [group, position] : positions) sum += index_at(position);
  return sum;
}

}  // namespace lock
