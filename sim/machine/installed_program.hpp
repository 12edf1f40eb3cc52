// Describes the version of lockd that a simulated server runs.
#pragma once

#include "core/base/level.hpp"

namespace sim {

struct InstalledProgram {
  base::Level newest = base::kLevelNewest;  // the newest level that it knows; 0.7.0 knows the baseline
  bool holds_level = false;                 // --hold-level
  // As the leader, it raises a lower level to this one at once. A scenario with `old_log` lowers it to 1.
  base::Level level_min = base::kLevelBaseline;
  bool operator==(const InstalledProgram&) const = default;
};

}  // namespace sim
