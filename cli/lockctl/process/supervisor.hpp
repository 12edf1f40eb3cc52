// While the command runs: renewals reach the guard as deadlines, signals reach the command, and the loss of
// the lock is seen.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/common/kill_plan.hpp"
#include "cli/lockctl/process/command_end.hpp"
#include "cli/lockctl/process/guard.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "core/api/types.hpp"

namespace boost::asio {
class io_context;
}

namespace lockctl {

// What the command runs under.
struct Lease {
  boost::asio::io_context& io;
  // Until when the lock certainly stands; nothing: it is gone. Moves with renewals.
  std::function<std::optional<base::Instant>()> deadline;
  // Whether that is the end of the longest hold, which no renewal moves. May be empty: it never is.
  std::function<bool()> at_longest = {};
};

struct SupervisorConfig {
  std::string lock;
  lock::Millis ttl;
  cli::KillPlan plan;
  bool warn_when_lost = false;  // rather than kill
  bool quiet = false;
  lock::Millis max_hold{0};  // where the lease has at_longest
};

// Starts the command, and returns when nothing of it is left (with warn_when_lost too). The guard may still
// be about to end.
//
// `environment`: NAME=value, or a NAME that the command is not to have.
class Supervisor {
 public:
  Supervisor(Lease lease, Signals& signals, guard::Guard& guard, const SupervisorConfig& config);
  ~Supervisor();
  CommandEnd run(const std::vector<std::string>& environment);
  // The servers have ended the hold: the command gets its grace, but no more of the lease than it had.
  void taken(const std::string& why);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace lockctl
