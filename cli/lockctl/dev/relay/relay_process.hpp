// The background process that runs the relay of a local cluster.
//
// It takes all its settings from cluster.json. A connection to its control port only makes it read that file
// again, so a user who cannot write the file cannot cause a fault. The process holds a lock on the file
// `relay`, which contains that port, and exits when the file is deleted.
#pragma once

#include "cli/lockctl/cluster/dev_cluster.hpp"

namespace lockctl {

// Requires the cluster's DevLock. Saves the cluster, starts its relay if it has one that is not running, and
// returns when the relay has adopted the cluster.
base::Status publish_dev_cluster(const DevCluster& cluster);

// Returns when the relay has exited. Succeeds if there is none.
base::Status stop_relay(const DevCluster& cluster);

}  // namespace lockctl
