// Caches leaders and group locations in the user's cache folder for the next command. Any other server would
// only redirect it, and with TLS each connection costs a handshake. The cache is best-effort, and correctness
// does not depend on it. Only servers among the endpoints are used.
#pragma once

#include <string>
#include <vector>

#include "core/api/group_map.hpp"

namespace lockctl {

// Returns "" if no leader is cached for these endpoints.
std::string last_leader(const std::vector<std::string>& endpoints);
void remember_leader(const std::vector<std::string>& endpoints, const std::string& leader);

// The locations have no versions, because they may come from another cluster at the same addresses.
std::vector<lock::Location> last_locations(const std::vector<std::string>& endpoints);
// Replaces all cached locations of these endpoints.
void remember_locations(const std::vector<std::string>& endpoints,
                        const std::vector<lock::Location>& locations);

}  // namespace lockctl
