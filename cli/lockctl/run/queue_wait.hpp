// Waits for a request that may be queued, and handles timeouts, signals and an unreachable cluster.
#pragma once

#include <optional>
#include <string>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/run/lock_options.hpp"

namespace lockctl {

struct QueueWait {
  client::Outcome outcome;
  std::optional<int> signal;           // the signal that ended the wait
  bool reached = false;                // a server has replied
  bool silent = false;                 // abandoned because no server has replied for Global::timeout
  std::optional<lock::Queued> queued;  // the last queue position; nullopt if it never waited
  lock::Sequence sequence = {};        // identifies the request in a Leave
};

// Sends an Acquire or a Once and waits for its outcome. Meanwhile it prints what blocks the request
// (wait_progress.hpp).
QueueWait wait_in_queue(ClusterClient& cluster, Signals& signals, const Global& global,
                        const LockOptions& options, lock::Operation operation);

}  // namespace lockctl
