// Finds what a failure depends on, from runs that differ in one respect and pass.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/shrink/scenario_edits.hpp"

namespace sim {

struct TraceLine {
  Time at{0};
  std::string text;
  bool operator==(const TraceLine&) const = default;
};

struct PassingRun {
  std::string change;              // describes the difference
  Time diverges{0};                // when its trace first differs
  std::vector<TraceLine> failing;  // the first few lines of each trace from then on
  std::vector<TraceLine> passing;
};

// Returns the runs, the one that diverges last first. `jobs` must be at least 1.
std::vector<PassingRun> passing_runs(const Story& failing, unsigned jobs,
                                     const std::function<bool()>& may_continue);

}  // namespace sim
