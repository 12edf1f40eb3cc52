// Describes the version of lockd that a simulated server runs.
#pragma once

#include "core/base/level.hpp"

namespace sim {

struct InstalledProgram {
  base::Level newest = base::kLevelNewest;  // the newest level that it knows; 0.1.0 knows the first
  bool holds_level = false;                 // --hold-level
  bool operator==(const InstalledProgram&) const = default;
};

}  // namespace sim
