// The messages about a request for a lock that was not granted.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/run/lock_options.hpp"
#include "core/holder/acquisition.hpp"

namespace lockctl {

using holder::Acquired;

// Returns Acquired::explanation, which is empty if the verdict and the outcome say all. It may query what
// blocks the request.
std::vector<std::string> explain_wait(const Acquired& acquired, ClusterClient& cluster, const Global& global,
                                      const LockOptions& options);
// Returns the explanation of Verdict::too_late.
std::string why_too_late(const LockOptions& options);

// Reports any result other than a grant. `code` is the exit code.
void report_not_granted(const Acquired& acquired, const Global& global, const LockOptions& options, int code);
// Reports that another client has the key of --redis-key. It queries the key.
void report_key_held(ClusterClient& cluster, const Global& global, const LockOptions& options);

}  // namespace lockctl
