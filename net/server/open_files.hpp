// Divides the limit of open files, of which every connection uses one. Clients get only the remainder: if
// they could use all, neither peers nor operators could reach the server.
#pragma once

#include <cstddef>

#include "net/server/server.hpp"

namespace net {

// Raises the soft limit to the hard one: the usual 1,024 is for programs that use select(2).
std::size_t raise_limit_of_open_files();

// Returns the limit of connections for services such as HTTP. Each uses up to three files, and as many
// pending connections use one each.
std::size_t service_connections_max(std::size_t open_files);

// Returns the highest limits that fit in `open_files`, but no more than the defaults.
ServerLimits limits_for(std::size_t open_files);

}  // namespace net
