// Finds this user's local clusters by their processes, so that there is no list that could become stale.
#pragma once

#include <string>
#include <sys/types.h>
#include <vector>

#include "core/base/result.hpp"

namespace lockctl {

struct RunningCluster {
  std::string directory;  // that has, or had, the .lockd-dev
  // No cluster.json knows these processes, usually because it was deleted. `dev down` cannot stop them.
  bool is_orphaned = false;
  std::size_t servers = 0;       // that are running or paused
  std::vector<pid_t> pids = {};  // of those servers and the relay
};

// Returns the clusters in the order of their directories. Those in another mount namespace are left out,
// because their paths mean nothing here.
base::Result<std::vector<RunningCluster>> find_running_clusters();

}  // namespace lockctl
