// What can be seen of one attempt of lockctl to get a lock and to run its command, and the exit codes that
// the manual promises for it. `elect` and `once --catch-up` make several attempts.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/holder/verbs/process.hpp"
#include "sim/workloads/observed_driver.hpp"
#include "sim/workloads/simulated_command.hpp"

namespace sim {

struct ExitCodes {
  std::vector<int> codes;
  bool has_all_failures = false;  // Every code other than 0 belongs to the set.

  bool contains(int code) const;
  bool is_only(int code) const { return !has_all_failures && codes == std::vector{code}; }
  std::string text() const;
};

struct Attempt {
  // `command` is null for a detached hold. `job` is the same object, or null.
  Attempt(const holder::LockedCommand* command, const holder::Once* job);

  // These are the user's options.
  int timeout_code = 0;
  bool runs_command = false;
  bool is_election = false;
  bool writes_status = false;
  bool limits_wait = false;
  bool is_job = false;
  bool declares = false;
  bool stores_crash = false;
  std::optional<Duration> kill_after;

  std::optional<holder::Acquired> acquired;  // A key has none.
  std::optional<CallLog::Call> request;      // the last for the lock, unless a signal has ended the wait
  bool is_key = false;
  std::optional<holder::CommandEnd> end;        // as the supervisor has reported it
  std::shared_ptr<SimulatedCommand> processes;  // null if lockctl did not try to start them
  bool can_start = true;
  bool stays_for_retry = false;  // It has a retry delay, and no period whose end would excuse its exit.
  bool is_interrupted = false;   // lockctl got a signal before the command itself exited.
  bool has_signal = false;       // It got one at any time before the attempt ended.
  std::string output;

  bool is_granted() const { return acquired && acquired->verdict == holder::Verdict::granted; }
  // Returns whether the command was started and was not signaled in order to protect the lock.
  bool ran_to_its_end() const { return processes && processes->was_started() && !processes->was_stopped(); }
  bool has_succeeded() const { return ran_to_its_end() && processes->code() == 0; }
  // Returns whether the command has ended by itself, and lockctl has seen neither a signal nor a loss.
  bool is_undisturbed() const { return ran_to_its_end() && end && !end->lost && !has_signal; }
};

// Returns the codes with which lockctl may exit after the attempt, in which it has made these calls.
ExitCodes exit_codes_of(const Attempt& attempt, const CallLog& calls);

}  // namespace sim
