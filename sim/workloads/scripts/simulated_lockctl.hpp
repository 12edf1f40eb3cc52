// Runs a call of a command line in a SimulatedProcess. It gets no signal, and its command never misbehaves.
#pragma once

#include "sim/workloads/scripts/caller.hpp"

namespace sim {

class SimulatedLockctl : public LockctlCaller {
 public:
  base::Task<Result> call(Agent& agent, const Request& request, CallObserver& observer) override;
};

}  // namespace sim
