// A small process that renews a detached hold for as long as another process lives.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/cluster/client.hpp"
#include "core/api/command.hpp"

namespace lockctl {

struct DetachedHold {
  std::vector<std::string> endpoints;
  std::string name;  // with its prefix
  lock::Token token;
  lock::Millis ttl;
  int watched = -1;                 // a pidfd
  std::vector<int> announced = {};  // sockets (announced_holds.hpp); they close with the renewer
  lock::DetachedEntry entry = {};
  bool entered = false;  // a hold that stood: others go on holding it
};

// Gives back that very part, and no other. The first level knows holds only as a whole: there one that was
// entered ends with its lease.
void release_entry(ClusterClient& cluster, const DetachedHold& hold, base::Duration within);

// In a session of its own, without this process's terminal and files. It ends with the hold: when the watched
// process is gone (after releasing), or when the hold no longer stands. False, with errno: it can't be
// started.
bool start_lease_renewer(const DetachedHold& hold);

}  // namespace lockctl
