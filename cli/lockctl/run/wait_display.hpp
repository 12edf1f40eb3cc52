// Prints what blocks a queued request (wait_progress.hpp).
#pragma once

#include <memory>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/run/lock_options.hpp"
#include "core/holder/verbs/process.hpp"

namespace lockctl {

// `cluster` and `options` must outlive the result.
std::unique_ptr<holder::WaitDisplay> display_wait(ClusterClient& cluster, Global global,
                                                  const LockOptions& options);

}  // namespace lockctl
