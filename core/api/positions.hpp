// How far a watch or an audit trail has been told, where each of several groups counts for itself.
#pragma once

#include <cstdint>
#include <map>

#include "core/base/id.hpp"

namespace lock {

using Positions = std::map<base::GroupId, std::uint64_t>;

// A watch's position is a log index with the group's number above it, so that `--since` tells whose log is
// meant. That of the first group is its index. All stay below 2^53, which JSON carries.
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

// The one number that stands for a watch's positions and rises with each. Of several it is a position in a
// group that can't exist.
inline std::uint64_t position_of(const Positions& positions) {
  if (positions.size() == 1) return positions.begin()->second;
  std::uint64_t sum = position_in(kNoGroup, 0);
  for (const auto& [group, position] : positions) sum += index_at(position);
  return sum;
}

}  // namespace lock
