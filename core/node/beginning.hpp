#pragma once

#include <cstddef>
#include <string>

#include "core/node/step/types.hpp"
#include "core/state/machine.hpp"

namespace node {

// Returns the write that starts a log with a snapshot of `machine`, which is the state as of `at`.
raft::Write beginning(const lock::Machine& machine, raft::SnapshotMeta at,
                      std::size_t chunk_bytes = SnapshotPolicy().piece_bytes);

// Returns the first write of a founder whose tokens, revisions and sessions begin above `epoch`. It is equal
// on all founders. With an `administrator`, which needs level 6, the cluster begins with access rules: that
// account administers it, and all accounts may lock and write.
raft::Write founding_write(const raft::Configuration& founders, const lock::Limits& limits, lock::Token epoch,
                           const std::string& administrator = {});

}  // namespace node
