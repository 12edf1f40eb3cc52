// Starts a lease renewer and its watchdog as background processes, without the caller's terminal and pipes.
#pragma once

#include <functional>
#include <vector>

#include "cli/lockctl/renewer/renewer_watchdog.hpp"

namespace lockctl {

struct RenewerProcess {
  RenewerWatchdog::Config watchdog;
  std::vector<int> kept;  // the descriptors that stay open, besides those of the work and its standard error
  // Renews the lease. Both processes exit when it returns.
  std::function<void(RenewerWatchdog&)> run;
};

// Forks, and returns as fork(2) does. The child has the name of a renewer, its own session, /dev/null as its
// standard streams, and no other descriptors than `kept`.
pid_t fork_renewer(std::vector<int> kept);

// Returns once the work is protected, and both processes have closed all other descriptors. Returns false and
// sets errno on failure.
bool start_renewer_process(const RenewerProcess& process, WatchedWork& work, const ScriptStderr& errors);

}  // namespace lockctl
