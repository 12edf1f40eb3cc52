// Exports names, with all their state, and sessions to another group.
#pragma once

#include "core/state/parts/context.hpp"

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
// Returns as much of the start of the range as the budget allows, and charges it. The budget is not spent.
KeyRange first_batch(const State& state, KeyRange names, StepBudget& budget);
// Returns as much of the start of the range as has one step's worth of jobs and pools. These rows are never
// copied ahead of a switch.
KeyRange fit_jobs_and_pools(const State& state, KeyRange names, const StepBudget& whole);
// Returns the group's time and counters.
ExportedState begin_export(const Header& head);
// Exports the selected names and those tied to them. Returns false if it has only sent sessions in advance.
Checked<bool> export_names(Context& ctx, Selection selection, GroupId to);

// Exports the first part of the range that this group owns.
Reply apply(Context& ctx, const MoveNames& request);
Reply apply(Context& ctx, const RegisterSession& request);
// Returns the message that the move would send if it were applied now, or null.
std::shared_ptr<const GroupMessage> preview_move(const State& state, const MoveNames& request);

}  // namespace lock
