// The process that renews a detached hold for `acquire --while-pid` and `flock`, with the checks of its
// promises. Its watchdog plays the part of the guard.
#pragma once

#include "sim/workloads/simulated_process.hpp"

namespace sim {

// Keeps the grant for `held` until the command has ended or the hold is lost, and returns the command's
// processes. These still run if the hold was lost and `kills` is false. Requires a connection.
base::Task<std::shared_ptr<SimulatedCommand>> renew_for_command(SimulatedProcess& process,
                                                                UserCommand& command,
                                                                const holder::LockOptions& held,
                                                                const holder::Grant& grant, bool kills);

}  // namespace sim
