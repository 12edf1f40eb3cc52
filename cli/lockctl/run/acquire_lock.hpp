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
struct Interrupted {};
using AcquireResult = base::Variant<Granted, NotInTime, NotReached, OutcomeUnknown, Refused, lock::Refused,
                                    SessionLost, Deadlock, Interrupted>;

struct LockAttempt {
  AcquireResult result;
  QueueWait waited;  // Its grant has the names that match a pattern.
};

// `detached` is the TTL of a hold that is independent of the session. A grant that arrives after a signal is
// released before this returns.
LockAttempt acquire_lock(ClusterClient& cluster, Signals& signals, const Global& global,
                         const LockOptions& options, std::optional<lock::Millis> detached);

NotInTime too_late(const LockOptions& options);
// Describes the result of a wait. It may query what blocks the request.
AcquireResult describe_wait(const QueueWait& waited, ClusterClient& cluster, const Global& global,
                            const LockOptions& options);

// Reports any result other than a grant. `code` is the exit code.
void report_not_granted(const AcquireResult& acquired, const Global& global, const LockOptions& options,
                        int code);

}  // namespace lockctl
