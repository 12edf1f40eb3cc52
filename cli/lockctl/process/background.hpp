// Helpers for processes that outlive the lockctl that has started them.
#pragma once

#include <string>

#include "cli/common/process.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// A new child calls this. It gets a session of its own, reads nothing, and appends its output to `log`.
void move_to_background(const std::string& log);

// Returns when the process has exited, or after `timeout`. It need not be a child.
void await_exit(const cli::Process& process, base::Duration timeout);

}  // namespace lockctl
