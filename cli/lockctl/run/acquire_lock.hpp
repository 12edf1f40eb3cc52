// Acquires one or several locks and classifies the result.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/run/lock_options.hpp"
#include "cli/lockctl/run/queue_wait.hpp"
#include "core/base/variant.hpp"

namespace lockctl {

struct Granted {
  lock::Token token;
  std::optional<lock::LogTime> ends_by;  // the end of its maximum hold time
  std::uint32_t entries = 1;             // above 1 if an outer lockctl of the same owner already holds it
  lock::Sequence sequence = {};          // identifies the request in a Leave, which releases this entry
  // These are copied from lock::Granted.
  std::vector<std::string> names = {};
  std::map<std::string, std::uint32_t> slots = {};
};
struct NotInTime {
  std::string why;
};
struct NotReached {
  std::string why;
};
struct OutcomeUnknown {};
// lockctl itself refuses. A refusal by the servers is a lock::Refused.
struct Refused {
  std::string why;
};
// The session expired during the wait, for example because this process was stopped.
struct SessionLost {};
// The request would wait for its own owner.
struct Deadlock {
  std::vector<std::string> lines;
};
struct Interrupted {
  int signal;
};
using AcquireResult = base::Variant<Granted, NotInTime, NotReached, OutcomeUnknown, Refused, lock::Refused,
                                    SessionLost, Deadlock, Interrupted>;

// `detached` is the TTL of a hold that is independent of the session. A grant that arrives after a signal is
// released before this returns.
AcquireResult acquire_lock(ClusterClient& cluster, Signals& signals, const Global& global,
                           const LockOptions& options, std::optional<lock::Millis> detached);

// Returns the options with the names that were granted from a pool.
LockOptions held_of(const Global& global, const LockOptions& requested, const Granted& granted);

// Classifies the result of a wait. Other subcommands that wait use it for results other than a grant.
AcquireResult classify_wait(const QueueWait& waited, ClusterClient& cluster, const Global& global,
                            const LockOptions& options, bool leaves_something);

// Reports any result other than a grant, and returns the exit code.
int exit_code_of(const AcquireResult& acquired, const Global& global, const LockOptions& options,
                 bool runs_command);

}  // namespace lockctl
