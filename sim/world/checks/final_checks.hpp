// The checks of what the clients of a simulated run observed. They run once, at its end.
#pragma once

#include <string>
#include <vector>

#include "sim/world/checks/lock_checks.hpp"
#include "sim/world/cluster/deployment.hpp"

namespace sim {

// Checks availability and the uploads in the object store. Requires a run that reached its end.
void check_workload(RunContext& run, const Deployment& deployment);

// Checks the history, lost holds and watches. Returns the history checks that had no input.
// With `locate`, a history that is not linearizable is searched for the first reply that contradicts it.
std::vector<std::string> check_observations(RunContext& run, Deployment& deployment, const LockChecks& locks,
                                            bool locate);

// Returns the other checks of the scenario that had no input.
std::vector<std::string> checks_without_input(const Checks& checks, const ObjectStore& store);

}  // namespace sim
