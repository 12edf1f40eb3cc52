// Lets other lockctl processes on this machine find the holds of `acquire --while-pid` that they run under.
//
// A command of a script does not get the token of the script's `acquire`. The lease renewer therefore listens
// on one abstract socket for each link of the hold's owner chain (hold_owners.hpp), whose name identifies the
// process and the hold. A client connects only to learn the socket's user from the kernel. The names vanish
// with the renewer.
#pragma once

#include <vector>

#include "cli/lockctl/script/hold_owners.hpp"
#include "core/api/types.hpp"

namespace lockctl {

struct AnnouncedHold {
  base::ClusterId cluster;
  lock::Token token;
};

// Returns the sockets, which are closed on exec. If one cannot be opened, its link and the later ones do not
// get the hold.
std::vector<int> announce_hold(const OwnerChain& owners, const AnnouncedHold& hold);

// Returns the holds that belong to this process, to an ancestor, or to a script that has left it behind.
std::vector<AnnouncedHold> announced_holds();

}  // namespace lockctl
