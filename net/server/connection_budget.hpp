// Derives the limits of connections from the limit of open files, of which every connection uses one, and
// from the memory. Clients get only the files that remain: if they could use all, neither peers nor operators
// could reach the server.
#pragma once

#include <cstddef>
#include <optional>

#include "net/server/server.hpp"

namespace net {

// Raises the soft limit to the hard one: the usual 1,024 is for programs that use select(2).
std::size_t raise_limit_of_open_files();

struct Resources {
  std::size_t open_files = 0;
  std::size_t memory_bytes = 0;
};
// The limits of the ports may add up to more than ServerLimits::all_ports_max. By default, no two ports can
// use all of that.
struct ConnectionBudget {
  Resources resources;
  ServerLimits limits;
  GateLimits service = {};  // for each of the HTTP and Redis ports
};
// `port_max` is the operator's limit for each port.
ConnectionBudget budget_for(Resources resources, bool has_services, std::optional<std::size_t> port_max = {});

}  // namespace net
