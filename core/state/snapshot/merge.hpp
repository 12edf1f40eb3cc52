// Merges replicas of the groups of one cluster into one machine, for a recovery, a backup or a restore. It
// copies rows and applies no command, so no limit of a move applies, and nothing is granted.
#pragma once

#include <vector>

#include "core/base/result.hpp"
#include "core/state/snapshot/merge_sources.hpp"

namespace lock {

struct Merged {
  Machine machine;
  Provenance provenance;
};

// Each replica may be from any moment. One must be of the first group, and of two replicas of one group, the
// later one in the list is the newer. Each name gets the newest state that any of them has. A session of
// another group continues with a full lease, unless it was opened or used in a group that is missing.
base::Result<Merged> merge_groups(const std::vector<Machine>& replicas);

}  // namespace lock
