// A read-only view of a simulated run, for the code that draws, records or describes it.
#pragma once

#include "sim/world/cluster/deployment.hpp"
#include "sim/world/faults/faults.hpp"
#include "sim/world/record/state_watch.hpp"

namespace sim {

struct WorldView {
  const Scenario& scenario;
  const Queue& queue;
  const Deployment& deployment;
  const Faults& faults;
  const StateWatch& watch;

  std::uint32_t machines() const { return scenario.machines(); }
};

}  // namespace sim
