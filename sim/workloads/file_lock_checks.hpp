// The exit codes that the manual promises for `lockctl flock`, which may wait for its lock several times.
#pragma once

#include <memory>
#include <optional>

#include "sim/workloads/attempt.hpp"

namespace sim {

class FileLockChecks {
 public:
  // The call begins at `now`. `arguments` must outlive this object.
  FileLockChecks(const holder::FlockArguments& arguments, Instant now) : arguments_(arguments), begun_(now) {}

  // Returns false if a wait with these options would outlast the -w of the call.
  bool may_wait(const holder::LockOptions& options) const;
  void on_wait_end(const CallLog& calls, Instant now);
  void on_command_start(std::shared_ptr<SimulatedCommand> processes) { processes_ = std::move(processes); }
  // The set is empty if the call must not end at `now`.
  ExitCodes exit_codes(Instant now) const;

 private:
  const holder::FlockArguments& arguments_;
  Instant begun_;
  Duration waited_{0};                    // until the end of the last wait
  std::optional<CallLog::Call> request_;  // of the last wait
  bool has_met_obstacle_ = false;         // A reply has shown that the cluster works, but not for this call.
  std::shared_ptr<SimulatedCommand> processes_;
};

}  // namespace sim
