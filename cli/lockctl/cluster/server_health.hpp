// Queries the health of individual servers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/output/json.hpp"
#include "core/base/time.hpp"
#include "core/client/types.hpp"

namespace lockctl {

// Queries each endpoint directly, and then the members that only the servers' replies name.
std::vector<ServerHealth> health_of_cluster(const std::vector<std::string>& endpoints, base::Duration within);
// Queries only the endpoints.
std::vector<ServerHealth> health_of(const std::vector<std::string>& endpoints, base::Duration within);

// Lets the servers that have replied send each other a large message. Returns a line for each that fails.
std::vector<std::string> describe_lossy_links(const std::vector<ServerHealth>& servers);

// Returns the leader that a majority of its voters follows in its term, or nullptr.
const lock::Health* leader_of(const std::vector<ServerHealth>& servers);
// Sends the request through a server that knows a leader. Returns nullopt on a timeout.
std::optional<lock::Reply> query_any(const std::vector<ServerHealth>& servers,
                                     const client::Question& request, base::Duration within);
// Returns the id of a leader that is reachable only through another server and has a majority, or 0.
std::uint64_t indirect_leader(const std::vector<ServerHealth>& servers, base::Duration within);

}  // namespace lockctl
