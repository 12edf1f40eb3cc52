// Merges the machines of several groups into one, for a forced recovery or a restore.
#pragma once

#include <cstdint>
#include <map>

#include "core/base/result.hpp"
#include "core/state/machine.hpp"

namespace lock {

// When the machines' states were taken.
enum class Moments : std::uint8_t {
  // Each is at the end of its own log. A log may lack an export that another group has already imported; the
  // importing group's state then counts.
  ends_of_logs,
  // Every name is in exactly one of the machines.
  of_one_placement,
};

// `groups` includes the first group. Nothing is granted during the merge. A session of another group
// continues with a full lease, unless it was opened or used in a group that is missing.
base::Result<Machine> merge_groups(std::map<GroupId, Machine> groups,
                                   Moments moments = Moments::ends_of_logs);

}  // namespace lock
