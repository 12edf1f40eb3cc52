// Acquires a lock, runs a command and releases the lock.
#pragma once

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/process/supervisor.hpp"
#include "cli/lockctl/run/command_options.hpp"
#include "core/holder/election.hpp"

namespace lockctl {

using holder::RunEnd;
struct RunResult {
  int code;
  RunEnd end = RunEnd::over;
};

struct RunHooks {
  std::vector<std::string> environment;  // further variables for the command, as NAME=value
  std::function<void()> on_start = {};
  // Is called before the release.
  std::function<void(ClusterClient&, lock::Token, const CommandOutcome&)> on_end = {};
};

// Prints an error for every failure.
RunResult run_locked(const Global& global, const LockedCommand& requested, const RunHooks& hooks = {});
// Holds the lock on a majority of independent clusters. Returns the exit code.
int run_redlock(const Global& global, const LockedCommand& held);

// Holds the key `held.lock.name` as the lock (run_key.cpp). Returns the exit code.
int run_with_key(const Global& global, const LockedCommand& held);

// Prints the notices about the command's end, and returns its outcome.
CommandOutcome report_end(const CommandEnd& end, const Global& global, const LockedCommand& held);

}  // namespace lockctl
