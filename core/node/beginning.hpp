#pragma once

#include <cstddef>

#include "core/node/step/types.hpp"
#include "core/state/machine.hpp"

namespace node {

// Returns the write that starts a log with a snapshot of `machine`, which is the state as of `at`.
raft::Write beginning(const lock::Machine& machine, raft::SnapshotMeta at,
                      std::size_t chunk_bytes = SnapshotPolicy().piece_bytes);

// Returns the first write of a founder whose tokens, revisions and sessions begin above `epoch`. It is equal
// on all founders.
raft::Write founding_write(const raft::Configuration& founders, const lock::Limits& limits,
                           lock::Token epoch);

}  // namespace node
