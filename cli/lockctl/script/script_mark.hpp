// Marks a process in a way that its future descendants inherit, so that they can be recognized as orphans.
//
// The mark is the soft limit RLIMIT_LOCKS, which Linux has not enforced since 2.4.25 (getrlimit(2)). Unlike a
// descriptor or a variable, a limit can be set from outside the process.
#pragma once

#include <sys/types.h>
#include <vector>

#include "cli/common/process.hpp"

namespace lockctl {

// A process has the marks of the last three scripts that have marked it or its ancestors. This has no effect
// on a process of another user, or on one with a lower hard limit.
void add_mark(pid_t pid, const cli::Process& script);
bool has_mark(pid_t pid, const cli::Process& script);

// Returns the children of a script's ancestors. One of those adopts the script's orphans.
std::vector<pid_t> possible_orphans(const std::vector<cli::Process>& ancestors);
// Returns true if one of these processes descends from the script.
bool is_orphan_of(const cli::Process& process, const cli::Process& script);

}  // namespace lockctl
