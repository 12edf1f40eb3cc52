// The transport security settings that all connections of this process share.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "core/base/result.hpp"
#include "net/tls/security.hpp"

namespace lockctl {

// TLS is off until open_security() is called.
const net::Security& security();

// For a local cluster of `lockctl dev`, whatever credentials exist for other clusters. Turns TLS off, or uses
// the cluster's CA. A flag or a variable can then replace the cluster's own client certificate.
base::Status open_local_security(const Global& global, const DevCluster& cluster);

// Calls net::open_client_security() with the global settings.
base::Status open_security(const Global& global, const std::vector<std::string>& endpoints);

// Returns the NAME=value entries that a locked command needs to reach the same servers with the same
// credentials and configuration file. A file is passed by name, never by content; PEM text in a flag or a
// variable is passed as it was given.
std::vector<std::string> security_environment();

}  // namespace lockctl
