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

// Returns once the work is protected, and both processes have closed all other descriptors. Returns false and
// sets errno on failure.
bool start_renewer_process(const RenewerProcess& process, Work& work, const ScriptStderr& errors);

}  // namespace lockctl
