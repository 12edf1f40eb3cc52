// A small process that renews a detached hold for as long as another process lives.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/cluster/client.hpp"
#include "core/api/command.hpp"

namespace lockctl {

struct DetachedHold {
  std::vector<std::string> endpoints;
  std::string name;  // with its namespace prefix
  lock::Token token;
  lock::Millis ttl;
  int watched = -1;                 // a pidfd
  std::vector<int> announced = {};  // sockets (announced_holds.hpp); they close with the renewer
  lock::DetachedEntry entry = {};
  bool entered = false;  // the hold already existed, and others keep holding it
};

// Releases only this entry of the hold. Level 1 can release only whole holds, so there a re-acquired hold
// ends with its lease.
void release_entry(ClusterClient& cluster, const DetachedHold& hold, base::Duration within);

// Starts the renewer in its own session, without this process's terminal and files. It exits when the watched
// process is gone (after releasing the hold) or the hold has ended. Returns false and sets errno on failure.
bool start_lease_renewer(const DetachedHold& hold);

}  // namespace lockctl
