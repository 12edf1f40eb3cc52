// Finds the leader of a local cluster. These functions connect to the servers themselves, so a fault of the
// clients does not affect them.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "cli/lockctl/cluster/server_health.hpp"

namespace lockctl {

// Queries the servers that are neither down nor paused, and the members that were added by hand.
std::vector<ServerHealth> health_of_own(const DevCluster& cluster, base::Duration within);
// Like leader_of(), but does not count the servers that a fault has just cut off from that leader.
const lock::Health* connected_leader(const DevCluster& cluster, const std::vector<ServerHealth>& servers);

// Returns true if a server is connected to a majority that is neither down nor paused.
bool can_elect_leader(const DevCluster& cluster);
// Waits for an election, unless there can be none.
base::Result<lock::Health> await_leader(const DevCluster& cluster, base::Duration within);

// Returns true for `leader` and `follower`.
bool is_role(const std::string& target);
// `target` is a server's id or a role. The follower is the first one that is connected to the leader.
base::Result<const DevServer*> select_server(const DevCluster& cluster, const std::string& target,
                                             base::Duration within);

// Returns the endpoints for a request of `lockctl dev` itself, or fails if the cluster is stopped.
base::Result<std::vector<std::string>> control_endpoints(const DevCluster& cluster);

}  // namespace lockctl
