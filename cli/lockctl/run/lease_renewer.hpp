// A small process that renews a detached hold for as long as another process lives.
#pragma once

#include <string>
#include <vector>

#include "core/holder/lease_renewer.hpp"

namespace lockctl {

struct DetachedHold : holder::DetachedHold {
  std::vector<std::string> endpoints;
  int watched = -1;                 // a pidfd
  std::vector<int> announced = {};  // sockets (announced_holds.hpp); they close with the renewer
};

// Starts the renewer in its own session, without this process's terminal and files. It exits when the watched
// process is gone (after releasing the hold) or the hold has ended. Returns false and sets errno on failure.
bool start_lease_renewer(const DetachedHold& hold);

}  // namespace lockctl
