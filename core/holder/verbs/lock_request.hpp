// The request for a lock, and the exit code if it is not granted.
#pragma once

#include "core/holder/verbs/process.hpp"

namespace holder {

lock::Acquire request_of(const Settings& settings, const LockOptions& options,
                         std::optional<lock::Millis> detached);
Acquisition::Config acquisition_config(const Settings& settings, const LockOptions& options,
                                       std::function<bool()> has_period_ended);

// Returns the options with the names that were granted from a pool.
LockOptions held_of(const Settings& settings, const LockOptions& requested, const lock::Granted& granted);
// Returns the full names of the hold. A member of a pool can be outside the caller's namespace.
std::vector<std::string> full_names_of(const Settings& settings, const LockOptions& held,
                                       const lock::Granted& granted);

// Returns true if a server has said that the lock is busy. No other result has the exit code of -E.
bool is_not_in_time(const Acquired& acquired);
// A subcommand that `runs_command` leaves the low codes to its command.
int exit_code_of(Process& process, const Acquired& waited, const LockOptions& options, bool runs_command);

// Acquires a hold that outlives the connection, as `acquire` and `flock` do. `doing` is shown to other
// clients.
Task<base::Result<Acquired>> acquire_detached(Process& process, const Settings& settings,
                                              const LockOptions& options, const std::string& doing);
// Returns how `acquire` describes itself.
std::string description_of_acquire(const LockOptions& options);

}  // namespace holder
