// Connects holder::Supervisor to the guard process, to signals and to standard error.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/process/command_end.hpp"
#include "cli/lockctl/process/guard.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "core/api/types.hpp"
#include "core/holder/supervisor.hpp"

namespace lockctl {

struct SupervisorConfig {
  std::string lock;  // for messages
  holder::Supervisor::Config timing;
  bool quiet = false;
  lock::Millis max_hold{0};  // for messages
};

// Starts the command, and returns when its work has ended. The guard may still be about to exit.
// An entry of `environment` is NAME=value, or a NAME that the command must not inherit.
CommandEnd supervise(boost::asio::io_context& io, Signals& signals, guard::Guard& guard, holder::Lease lease,
                     const SupervisorConfig& config, const std::vector<std::string>& environment);

}  // namespace lockctl
