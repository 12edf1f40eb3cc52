// Decides which process took the lock of `acquire --while-pid`. Only commands below that process run under
// the hold (docs/reference/nesting.md).
//
// It is not the process of --while-pid: background jobs of a script all pass the same $$. Nor is it the
// parent: in `token=$(lockctl acquire ... 2>/dev/null)` that is a subshell that exits at once. A hold
// therefore starts with the shell that runs lockctl, and passes up when a process exits whose parent captures
// its output. If nothing shows which process took the lock, none owns it and every command waits.
#pragma once

#include <vector>

#include "cli/common/process.hpp"

namespace lockctl {

struct OwnerLink {
  cli::Process process;
  bool is_owner = false;  // If false, the process only delays the later links until it has exited.
};

// A hold belongs to the first process of its chain that has not exited, if that one is an owner.
using OwnerChain = std::vector<OwnerLink>;

// Returns the chain for a hold that this process is about to take for as long as `watched` lives. It is empty
// or ends with an owner, and never leads above `watched`. A `watched` process that is not an ancestor owns
// the hold if the caller started it, as with `--while-pid $!`.
OwnerChain find_owner_chain(pid_t watched);

}  // namespace lockctl
