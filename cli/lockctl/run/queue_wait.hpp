// Connects holder::Acquisition to signals and to the display of what blocks the request.
#pragma once

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/run/lock_options.hpp"
#include "core/holder/verbs/process.hpp"

namespace lockctl {

using QueueWait = holder::Waited;

// Sends an Acquire or a Once and waits for its outcome. Meanwhile it prints what blocks the request
// (wait_progress.hpp). See holder::Acquisition::Config for `has_period_ended`.
QueueWait wait_in_queue(ClusterClient& cluster, Signals& signals, const Global& global,
                        const LockOptions& options, lock::Operation operation,
                        std::function<bool()> has_period_ended = {});

}  // namespace lockctl
