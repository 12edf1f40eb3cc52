// Acquires one or several locks, and describes the result for the user.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/run/lock_options.hpp"
#include "cli/lockctl/run/queue_wait.hpp"
#include "core/base/variant.hpp"
#include "core/holder/election.hpp"

namespace lockctl {

struct Granted : lock::Granted {
  holder::Grant grant;
  std::string origin = {};  // that of the request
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
  int signal;  // 0 if the process of --while-pid has exited
};
using AcquireResult = base::Variant<Granted, NotInTime, NotReached, OutcomeUnknown, Refused, lock::Refused,
                                    SessionLost, Deadlock, Interrupted>;

struct LockAttempt {
  AcquireResult result;
  holder::RunEnd end = holder::RunEnd::over;  // if the lock was not granted
};

// `detached` is the TTL of a hold that is independent of the session. A grant that arrives after a signal is
// released before this returns.
LockAttempt acquire_lock(ClusterClient& cluster, Signals& signals, const Global& global,
                         const LockOptions& options, std::optional<lock::Millis> detached);

// Returns the options with the names that were granted from a pool.
LockOptions held_of(const Global& global, const LockOptions& requested, const Granted& granted);
// Returns the full names of the hold. A member of a pool can be outside the caller's namespace.
std::vector<std::string> full_names_of(const Global& global, const LockOptions& held, const Granted& granted);

NotInTime too_late(const LockOptions& options);
// Describes the result of a wait. It may query what blocks the request.
AcquireResult describe_wait(const QueueWait& waited, ClusterClient& cluster, const Global& global,
                            const LockOptions& options);

// Reports any result other than a grant, and returns the exit code.
int exit_code_of(const AcquireResult& acquired, const Global& global, const LockOptions& options,
                 bool runs_command);

}  // namespace lockctl
