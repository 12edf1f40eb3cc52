// Marks a process in a way that its future descendants inherit, so that they can be recognized as orphans.
//
// The mark is the soft limit RLIMIT_LOCKS, which Linux has not enforced since 2.4.25 (getrlimit(2)). Unlike a
// descriptor or a variable, a limit can be set from outside the process. su and sudo reset all limits, so
// root also marks the timer slack (PR_SET_TIMERSLACK in prctl(2)), which it raises by less than 50
// microseconds.
#pragma once

#include <sys/types.h>

#include "cli/common/process.hpp"

namespace lockctl {

// A process has the marks of the last two scripts that have marked it or its ancestors. This has no effect on
// a process of another user, or on one with a lower hard limit. The timer slack has only the last mark.
void add_mark(pid_t pid, const cli::Process& script);
bool has_mark(pid_t pid, const cli::Process& script);

}  // namespace lockctl
