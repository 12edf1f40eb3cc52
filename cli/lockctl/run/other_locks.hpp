// The variants of `lockctl run` whose lock is no hold of one cluster. Each returns the exit code.
#pragma once

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/process/supervisor.hpp"
#include "cli/lockctl/run/command_options.hpp"

namespace lockctl {

// Holds the lock on a majority of independent clusters (run_redlock.cpp).
int run_redlock(const Global& global, const LockedCommand& held);
// Holds the key `held.lock.name` as the lock (run_key.cpp).
int run_with_key(const Global& global, const LockedCommand& held);

// Prints the notices about the command's end, and returns its outcome.
inline CommandOutcome report_end(const CommandEnd& end, const Global& global, const LockedCommand& held) {
  print_end(global.quiet, end, held.command.front(), held.lock.title());
  return holder::outcome_of(end);
}

}  // namespace lockctl
