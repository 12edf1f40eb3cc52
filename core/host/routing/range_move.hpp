// Moves names to one group at once, without a record in the map. This serves requests that need a few names
// together.
#pragma once

#include "core/host/calls/call_table.hpp"

namespace host {

// With follow_exports, the move also covers groups to which a source has exported some of the names.
enum class MoveSources : std::uint8_t { listed_only, follow_exports };

// `then` receives lock::NamesMoved, or the failure that stopped the move; some names may have moved by then.
void move_names(CallTable& calls, lock::MoveNames move, GroupId from, MoveSources sources, Then then);

// These return the audit entry that precedes an operation.
lock::Announce announcement_of(const lock::MoveNames& move, GroupId from);
lock::Announce announcement_of(const lock::TransferLeadership& transfer);

}  // namespace host
