// Finds the process that has made a loopback connection. The kernel states that, so it also works for TLS,
// for every protocol and for every version of the caller.
#pragma once

#include <cstdint>
#include <optional>
#include <sys/types.h>
#include <vector>

namespace net {

// Returns the inode of the socket at 127.0.0.1:`from` that is connected to 127.0.0.1:`to`, or nullopt if no
// process has such a socket open.
std::optional<std::uint64_t> socket_inode(std::uint16_t from, std::uint16_t to);
// socket_inode() uses this slower way where the kernel or a sandbox does not offer sock_diag(7).
std::optional<std::uint64_t> socket_inode_from_proc(std::uint16_t from, std::uint16_t to);

// Returns the inodes of the sockets of a process of this user. They include those of its descendants, because
// the process may be a wrapper.
std::vector<std::uint64_t> sockets_of(pid_t process);

}  // namespace net
