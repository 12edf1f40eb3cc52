// Lets other lockctl processes on this machine find detached holds that are tied to a process.
//
// A script that took a name with `acquire --while-pid $$` may run a command under it. That lockctl does not
// get the token, and would wait for the script. The lease renewer therefore listens on one abstract socket
// for each link of the hold's owner chain (hold_owners.hpp), whose name identifies the process and the hold.
// A client connects only to learn the socket's user from the kernel. The names vanish with the renewer.
#pragma once

#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include "cli/lockctl/script/hold_owners.hpp"
#include "core/api/types.hpp"
#include "core/base/id.hpp"

namespace lockctl {

struct AnnouncedHold {
  base::ClusterId cluster;
  lock::Token token;
  bool operator==(const AnnouncedHold&) const = default;
};

// Returns the sockets, which are closed on exec. If one cannot be opened, its link and the later ones do not
// get the hold.
std::vector<int> announce_hold(const OwnerChain& owners, const AnnouncedHold& hold);

// Returns the holds that belong to this process or to one of its ancestors.
std::vector<AnnouncedHold> announced_holds();

// Publishes where this process's renewer renews the hold. Returns a socket like those above, or -1.
int announce_endpoints(const AnnouncedHold& hold, const std::vector<std::string>& endpoints);
// Returns the holds of any process that are renewed at these endpoints, in whichever order.
std::vector<AnnouncedHold> holds_renewed_at(const std::vector<std::string>& endpoints);

}  // namespace lockctl
