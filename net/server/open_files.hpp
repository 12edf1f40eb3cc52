// The files that this process may have open, of which every connection is one. Clients get what is left of
// them: where they had all, the servers couldn't reach each other, nor an operator a server.
#pragma once

#include <cstddef>

#include "net/server/server.hpp"

namespace net {

// Raises the soft limit to the hard one: the usual 1,024 is for programs that use select(2).
std::size_t raise_limit_of_open_files();

// Of what serves beside the server, such as HTTP: each takes up to three files.
std::size_t connections_beside(std::size_t open_files);

// The most that `open_files` leave room for, and no more than by default.
ServerLimits limits_for(std::size_t open_files);

}  // namespace net
