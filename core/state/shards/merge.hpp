// What several groups have, as one machine of one group: where a cluster goes on from servers' folders, or
// from a backup.
#pragma once

#include <cstdint>
#include <map>

#include "core/base/result.hpp"
#include "core/state/machine.hpp"

namespace lock {

// When the machines were what they are.
enum class Moments : std::uint8_t {
  // Each at the end of its own log. One log may end before another group has taken in what was handed over
  // behind that end: whoever has taken names in knows more of them.
  ends_of_logs,
  // Every name lives in exactly one of them.
  of_one_placement,
};

// The first is among them. Nothing is granted on the way. Sessions that were opened in another group go on
// with a whole lease. A session ends if it was opened or used in a group that is missing.
base::Result<Machine> merge_groups(std::map<GroupId, Machine> groups,
                                   Moments moments = Moments::ends_of_logs);

}  // namespace lock
