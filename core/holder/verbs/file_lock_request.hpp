// The part of `lockctl flock` that acquires the cluster's lock.
#pragma once

#include <algorithm>
#include <functional>

#include "core/holder/verbs/process.hpp"

namespace holder {

// Returns a valid lock name of at most `bytes_max` bytes for a resolved path. Different paths get different
// names.
std::string lock_name_of(const std::string& path, std::size_t bytes_max);
// Returns that name in the namespace of `settings`, unless --name has given one.
std::string lock_name_of(const Settings& settings, const FlockArguments& arguments, const std::string& path);

// Returns the options of one attempt.
LockOptions lock_options_of(const FlockArguments& arguments, const std::string& name,
                            std::optional<Duration> wait);

class FileLockRequest {
 public:
  // The wait of `arguments` begins now. They and the settings must outlive this object.
  FileLockRequest(Process& process, const Settings& settings, const FlockArguments& arguments)
      : process_(process), settings_(settings), arguments_(arguments), begun_(process.now()) {}

  std::optional<Duration> time_left() const;
  Duration time_taken() const { return process_.now() - begun_; }
  // A script must be able to tell a conflict from every other failure.
  int failed_code() const;

  // Requests a detached hold, and if `retries` is set, again while the cluster is unavailable. `doing` is
  // shown to other clients. `settle` waits for the release by a local script that has just ended.
  Task<base::Result<Acquired>> acquire(const std::string& name, const std::string& doing,
                                       const std::function<void()>& settle, bool retries = true);
  // Requires that acquire() was not granted.
  int exit_code_of(const Acquired& waited) const;
  // Returns the exit code after a command. `was_stopped` means that it was signaled because of a lost lock.
  static int exit_code_after(int command_code, bool was_stopped);

  // Returns the lease of the session in which the hold is renewed.
  static lock::Millis renewer_ttl(lock::Millis ttl) { return std::max(kSessionTtl, ttl); }

 private:
  Task<base::Result<Acquired>> request(const std::string& name, const std::string& doing,
                                       std::optional<Duration> wait);

  Process& process_;
  const Settings& settings_;
  const FlockArguments& arguments_;
  Instant begun_;
};

}  // namespace holder
