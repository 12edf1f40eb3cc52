// Exports names, with all their state, and sessions to another group.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// Returns the group's time and counters.
ExportedState begin_export(const Header& head);
// Exports the selected names and those tied to them. Returns false if it has only sent sessions or their ends
// in advance.
Checked<bool> export_names(Context& ctx, Selection selection, GroupId to);

// Exports the first part of the range that this group owns.
Reply apply(Context& ctx, const MoveNames& request);
Reply apply(Context& ctx, const RegisterSession& request);
// Returns the message that the move would send if it were applied now, or null.
std::shared_ptr<const GroupMessage> preview_move(const State& state, const MoveNames& request);

}  // namespace lock
