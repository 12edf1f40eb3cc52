// Runs each call of a command line in a SimulatedProcess. Its command never misbehaves, and it gets a signal
// only if the script is stopped.
#pragma once

#include "sim/workloads/scripts/caller.hpp"

namespace sim {

std::unique_ptr<ScriptShell> start_simulated_shell(Agent& agent);

}  // namespace sim
