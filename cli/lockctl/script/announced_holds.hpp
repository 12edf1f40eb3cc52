// Lets other lockctl processes on this machine find the detached holds that they run under.
//
// A command of a script does not get the token of the script's `acquire`. The lease renewer therefore listens
// on one abstract socket for each link of the hold's owner chain (hold_owners.hpp), whose name identifies the
// process and the hold. A client connects only to learn the socket's user from the kernel. The names vanish
// with the renewer.
#pragma once

#include <cstdint>
#include <vector>

#include "cli/lockctl/script/hold_owners.hpp"
#include "core/api/types.hpp"

namespace lockctl {

// Only the commands under `acquire --while-pid` may re-acquire its hold.
enum class HoldKind : std::uint8_t { while_pid, plain };

struct AnnouncedHold {
  std::uint64_t scope;  // the id of the cluster, or the client_hash() of a plain hold
  lock::Token token;
};

// Returns the sockets, which are closed on exec. If one cannot be opened, its link and the later ones do not
// get the hold.
std::vector<int> announce_hold(HoldKind kind, const OwnerChain& owners, const AnnouncedHold& hold);

// Returns the holds that belong to this process, to an ancestor, or to a script that has left it behind.
std::vector<AnnouncedHold> announced_holds(HoldKind kind);

}  // namespace lockctl
