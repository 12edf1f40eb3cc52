// Finds the script, the interactive shell or the other program that has called this process.
#pragma once

#include <cstdint>
#include <vector>

#include "cli/common/process.hpp"

namespace lockctl {

// Returns the process that runs this one, beyond wrappers such as sudo(1). If that is a subshell, its parents
// follow, up to the script. A background job is a script of its own. The list is empty if the caller has
// exited.
std::vector<cli::Process> calling_shells();

// Identifies the unit of the service manager `caller` through which `lineage` descends from it. Returns 0 if
// the caller has no units.
std::uint64_t unit_below(const cli::Process& caller, const std::vector<cli::Process>& lineage);

bool is_interactive_shell(const cli::Process& process);

}  // namespace lockctl
