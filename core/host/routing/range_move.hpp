// Moves names to one group at once, without a record in the map. This serves requests that need a few names
// together, and all moves below level 3.
#pragma once

#include <optional>
#include <set>

#include "core/host/calls/call_table.hpp"

namespace host {

// With follow_exports, the move also covers groups to which a source has exported some of the names.
enum class MoveSources : std::uint8_t { listed_only, follow_exports };

// `then` receives lock::NamesMoved, or the failure that stopped the move; some names may have moved by then.
// `from` must not be empty.
void move_names(CallTable& calls, lock::MoveNames move, const std::set<GroupId>& from, MoveSources sources,
                Then then);

// These return the audit entry that precedes an operation. `from` is nullopt for a move from any group.
lock::Announce announcement_of(const lock::MoveNames& move, std::optional<GroupId> from);
lock::Announce announcement_of(const lock::TransferLeadership& transfer);

}  // namespace host
