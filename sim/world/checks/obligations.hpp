// Finds work that servers owe to clients or to each other. Without faults it must be done soon. Each function
// returns one line for each item.
#pragma once

#include <string>
#include <vector>

#include "sim/world/cluster/deployment.hpp"

namespace sim {

// Returns what this state has for the client, and the client has not received.
std::vector<std::string> owed_to(const Agent& agent, const lock::Machine& machine);

// Of the servers that reach the core, finds those that have not applied `to_reach`, owe replies, or have not
// learned of their removal. Without a core, nothing is required.
std::vector<std::string> owed_between_servers(const Deployment& deployment, const std::vector<Place>& core,
                                              raft::Index to_reach);

// Finds what should have expired in the newest state: sessions that no client renews, their holds, blocked
// names, and old records. A client that has not finished may keep what it has.
std::vector<std::string> leftovers(const Scenario& scenario, const Deployment& deployment);

}  // namespace sim
