// The process that runs holder::LeaseRenewer for `acquire --while-pid`, and for a `release` that waits for
// work.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/held_work/script_work.hpp"
#include "cli/lockctl/script/announced_holds.hpp"
#include "cli/lockctl/script/renewer_socket.hpp"
#include "core/holder/confirmation.hpp"

namespace lockctl {

struct RenewedHold {
  holder::Grant grant = {};
  std::vector<std::string> names = {};  // as the servers know them
  std::string title = {};               // for messages
  std::vector<std::string> endpoints;
  base::ClusterId cluster = {};
  std::string origin = {};  // of its entry
  OwnerChain owners = {};
  bool kills = false;                              // the script if the lock is lost
  std::optional<SocketName> pending_release = {};  // It listens there if the script has released the entry.

  RenewerSocket socket_for(const ScriptWork& script) const;
};

// Starts the renewer in its own session, without this process's terminal and pipes. It exits when the
// script's work is over, when it is dismissed, or when the hold has ended. Returns false and sets errno on
// failure.
bool start_lease_renewer(const RenewedHold& hold, ScriptWork& script);

}  // namespace lockctl
