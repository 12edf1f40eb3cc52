// What a command has learnt of the servers, for the next command: any other server would only send it on, and
// over TLS each connection costs a handshake. It is kept in the user's cache where it can be, and nothing
// rests on it. Only servers among the endpoints count.
#pragma once

#include <string>
#include <vector>

#include "core/api/group_map.hpp"

namespace lockctl {

// Empty: nothing is known of them.
std::string last_leader(const std::vector<std::string>& endpoints);
void remember_leader(const std::vector<std::string>& endpoints, const std::string& leader);

// Without versions: these may have been those of another cluster at the same addresses.
std::vector<lock::Location> last_locations(const std::vector<std::string>& endpoints);
// In place of all that were known of them.
void remember_locations(const std::vector<std::string>& endpoints,
                        const std::vector<lock::Location>& locations);

}  // namespace lockctl
