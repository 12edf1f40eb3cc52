// Creates the certificates of `lockctl dev up --tls`.
#pragma once

#include "cli/lockctl/cluster/dev_cluster.hpp"

namespace lockctl {

// Writes a CA, one certificate for all servers, and one for the client `dev`. The CA's key stays, so that
// `lockctl cert client` can issue more.
base::Status create_dev_certificates(const DevCluster& cluster);

}  // namespace lockctl
