// Runs the subcommands of core/holder/verbs on a simulated machine. Nothing goes wrong here by itself.
#pragma once

#include "sim/workloads/scripts/caller.hpp"

namespace sim {

class SimulatedLockctl : public LockctlCaller {
 public:
  base::Task<Result> call(Agent& agent, const Request& request, CallObserver& observer) override;
};

}  // namespace sim
