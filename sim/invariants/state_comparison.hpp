// Compares replicated states: of two servers, before and after a request, and of a backup and its source.
#pragma once

#include <cstdint>

#include "core/state/machine.hpp"

namespace check {

// Also covers the epoch, which the frozen digests of the released levels leave out.
std::uint64_t replica_digest(const lock::Machine& machine);

// Returns the name of the first differing part that clients use, or null. It ignores sessions and the audit
// trail.
const char* visible_difference(const lock::Machine& before, const lock::Machine& after);

// Returns the name of the first part in which the backup of a single group differs from `source`, or null.
// Only what the backup's format cannot hold may be missing.
const char* backup_difference(const lock::Machine& source, const lock::Machine& backup);

}  // namespace check
