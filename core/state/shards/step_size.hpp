// Decides how many names one step of a move takes.
#pragma once

#include <set>
#include <string>

#include "core/state/parts/state.hpp"

namespace lock {

// What is left of the size of one step.
struct StepBudget {
  std::size_t names = 0;
  std::size_t bytes = 0;

  bool is_spent() const { return names == 0 || bytes == 0; }
  void charge(std::size_t bytes_of_name);
};
// Returns the size that a move estimates for the name.
std::size_t bytes_of(const State& state, const std::string& name);
// Includes the whole pool that the name names, or of which it is a member.
std::size_t bytes_of_job_and_pool(const State& state, const std::string& name);
// Returns as much of the start of the range as the budget allows, and charges it. The budget is not spent.
KeyRange first_batch(const State& state, KeyRange names, StepBudget& budget);
// Returns as much of the start of the range as has one step's worth of jobs and pools. These rows are never
// copied ahead of a switch.
KeyRange fit_jobs_and_pools(const State& state, KeyRange names, const StepBudget& whole);

// Names that are held or awaited together, and pools, form sets that are never divided. This class limits how
// many sets one step takes. Below level 4 it admits all.
class TiedSets {
 public:
  TiedSets(const State& state, std::size_t bytes)
      : state_(state), budget_{state.head.limits.tuning.tied_names, bytes} {}

  // Returns whether the step can take the set of this name too. It takes the first set whatever its size.
  bool admit(const std::string& name);

 private:
  const State& state_;
  StepBudget budget_;
  std::set<std::string, std::less<>> admitted_;
  // The first set is above Tuning::tied_names, so its names are not all known.
  bool is_oversized_ = false;
};
// Returns as much of the start of the range as TiedSets admits.
KeyRange fit_tied_names(const State& state, KeyRange names, std::size_t bytes);

}  // namespace lock
