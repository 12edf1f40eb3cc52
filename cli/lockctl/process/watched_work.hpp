// Processes that a lease renewer protects, and that are not its descendants.
#pragma once

#include <sys/types.h>
#include <vector>

#include "cli/common/process.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// The renewer and its watchdog each use a forked copy, which continues by itself.
class WatchedWork {
 public:
  static constexpr base::Duration kStoppingScanPeriod = std::chrono::milliseconds(10);

  virtual ~WatchedWork() = default;

  // Returns the descriptors that must stay open in both processes.
  virtual std::vector<int> descriptors() const = 0;

  // Returns the pause before the next scan, which grows with the cost of this one.
  virtual base::Duration scan() = 0;
  // These two reflect the last scan.
  virtual bool is_work_over() const = 0;
  // Returns true if the work is known to have been killed, or to have exited with a code other than 0.
  virtual bool has_failed() const = 0;
  // Returns the processes of the work, the oldest first.
  virtual std::vector<cli::Process> work() const = 0;

  // From now on all descendants count as work, however the others exit.
  virtual void begin_stop() = 0;
  virtual void terminate() = 0;
  virtual void kill() = 0;
  // Gives up after a second, because a process may be stuck in the kernel or belong to another user.
  void kill_and_wait();
};

}  // namespace lockctl
