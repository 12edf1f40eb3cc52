// The environment of a command that runs under a lock.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/run/lock_options.hpp"
#include "core/base/result.hpp"

namespace lockctl {

// Returns the variables with which a nested lockctl reaches the same cluster and names.
std::vector<std::string> cluster_environment(const Global& global, const std::vector<std::string>& endpoints);
// Returns LOCKD_LOCK, LOCKD_SLOT, LOCKD_TOKEN, LOCKD_SESSION, LOCKD_SESSIONS, LOCKD_HELD, LOCKD_ENDPOINTS and
// LOCKD_NS as NAME=value. `slots` comes from lock::Granted. The guard adds its own pid as LOCKD_PID: its
// descendants run under the lock.
std::vector<std::string> command_environment(const Global& global, ClusterClient& cluster,
                                             const LockOptions& options, lock::Token token,
                                             const std::map<std::string, std::uint32_t>& slots = {});
// Fails if /proc does not show this machine's processes, because processes that the command leaves running
// would then continue under the next holder's lock.
base::Status check_leftovers_found(const LockOptions& options);

}  // namespace lockctl
