// Marks a process in a way that its future descendants inherit, so that they can be recognized as orphans.
//
// The mark is the soft limit RLIMIT_LOCKS, which Linux has not enforced since 2.4.25 (getrlimit(2)). Unlike a
// descriptor or a variable, a limit can be set from outside the process.
#pragma once

#include <cstdint>
#include <optional>

#include "cli/common/process.hpp"

namespace lockctl {

using ScriptMark = std::uint64_t;

// Returns a mark that no other process has had since the machine was started.
ScriptMark mark_for(const cli::Process& script);

// These fail for a process of another user.
void set_mark(pid_t pid, ScriptMark mark);
std::optional<ScriptMark> mark_of(pid_t pid);

}  // namespace lockctl
