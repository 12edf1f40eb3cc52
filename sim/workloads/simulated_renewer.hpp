// The process that renews a detached hold for `acquire` and `flock`, with the checks of its
// promises. Its watchdog plays the part of the guard.
#pragma once

#include <functional>

#include "sim/workloads/simulated_process.hpp"

namespace sim {

struct RenewalOptions {
  bool kills = false;  // as in holder::LeaseRenewer::Config
  // Returns true once the command is about to release the hold itself. The renewer's agent must then be
  // woken.
  std::function<bool()> is_dismissed = [] { return false; };
  // Is called when the renewer no longer protects the command, and before it releases the hold.
  std::function<void()> on_command_end = [] {};
};

// Keeps the grant for `held` until the command has ended or the hold is lost, and returns the command's
// processes. These still run if the hold was lost and `kills` is false. Requires a connection.
base::Task<std::shared_ptr<SimulatedCommand>> renew_for_command(SimulatedProcess& process,
                                                                UserCommand& command,
                                                                const holder::LockOptions& held,
                                                                const holder::Grant& grant,
                                                                const RenewalOptions& options);

}  // namespace sim
