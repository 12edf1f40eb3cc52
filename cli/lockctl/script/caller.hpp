// Finds the script, the interactive shell or the other program that has called this process.
#pragma once

#include <vector>

#include "cli/common/process.hpp"

namespace lockctl {

// Returns the process that runs this one, beyond wrappers such as sudo(1). If that is a subshell, its parents
// follow, up to the script. A background job is a script of its own. The list is empty if the caller has
// exited.
std::vector<cli::Process> calling_shells();

// Returns true if both read one open file, as a shell and its foreground command do.
bool shares_input(pid_t one, pid_t other);

bool is_interactive_shell(const cli::Process& process);

// Returns true if a shell without job control has started the process, or an ancestor of it, with `&`.
bool is_background_job(const cli::Process& process, const cli::Process& shell);

}  // namespace lockctl
