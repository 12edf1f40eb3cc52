// `lockctl run --red`.
#pragma once

#include "cli/lockctl/run/command_options.hpp"

namespace lockctl {

// Runs the command while a majority of independent clusters grants the lock. Returns the exit code.
int run_redlock(const Global& global, const LockedCommand& held);

}  // namespace lockctl
