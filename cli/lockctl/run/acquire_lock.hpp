// Taking locks, one or several at once, with everything that may come of it.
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
  std::optional<lock::LogTime> ends_by;  // the end of its maximum hold
  std::uint32_t entries = 1;             // above 1: the owner holds it already, by an outer lockctl
  lock::Sequence sequence = {};          // of the request: a Leave of it ends this one's part
  // As lock::Granted tells them.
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
struct Refused {
  std::string why;
};
// Nobody renewed the session while it waited, such as while this process was stopped.
struct SessionLost {};
// It would wait for itself.
struct Deadlock {
  std::vector<std::string> lines;
};
struct Interrupted {
  int signal;
};
using AcquireResult = base::Variant<Granted, NotInTime, NotReached, OutcomeUnknown, Refused, SessionLost,
                                    Deadlock, Interrupted>;

// `detached`: for so long, and apart from the session. A grant that came after a signal is given back first.
AcquireResult acquire_lock(ClusterClient& cluster, Signals& signals, const Global& global,
                           const LockOptions& options, std::optional<lock::Millis> detached);

// With the names that were granted, where a pool was asked for.
LockOptions held_of(const Global& global, const LockOptions& asked, const Granted& granted);

// Of what is no grant, for others that wait.
AcquireResult judge_waiting(const QueueWait& waited, ClusterClient& cluster, const Global& global,
                            const LockOptions& options, bool leaves_something);

// Complains about what is no grant, and answers the exit code.
int exit_code_of(const AcquireResult& acquired, const Global& global, const LockOptions& options,
                 int not_reached_code, int refused_code);

}  // namespace lockctl
