// Unix sockets with abstract names, by which lockctl processes on one machine find each other. A name
// vanishes with its process. It has the form KIND/PID-NAMESPACE/NUMBER/NUMBER...
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace lockctl {

struct SocketName {
  std::string kind;
  std::vector<std::uint64_t> numbers;
};

// These return a descriptor that is closed on exec, or -1.
int listen_on(const SocketName& name);
int connect_to(const SocketName& name);

// Returns true if a socket of any user listens there. It connects to find out.
bool is_listening(const SocketName& name);
// Returns the listening sockets of this kind in this PID namespace.
std::vector<SocketName> listening_sockets(const std::string& kind);

// Returns whether the other end of a connection belongs to root or to the owner of the process.
bool is_peer_owner_of(int connection, pid_t process);
// Returns whether the socket listens and belongs to one of these two. Any user may bind any name.
bool is_socket_of_owner(const SocketName& name, pid_t process);
// Returns the process that has connected, or that has begun to listen even if it has exited since; or 0.
pid_t peer_process_of(int connection);

}  // namespace lockctl
