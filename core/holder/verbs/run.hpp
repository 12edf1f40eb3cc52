// `lockctl run` and `elect`: acquire a lock, run a command, and release the lock.
#pragma once

#include <functional>

#include "core/holder/election.hpp"
#include "core/holder/verbs/process.hpp"

namespace holder {

struct RunResult {
  int code;
  RunEnd end = RunEnd::over;
};

// These let a run stand for a period of a job. The functions may be empty.
struct RunHooks {
  std::function<void()> on_start = {};
  // Is called before the release.
  std::function<void(lock::Token, const CommandOutcome&)> on_end = {};
};

// Both report every failure.
Task<RunResult> run_locked(Process& process, const Settings& settings, const LockedCommand& requested,
                           const RunHooks& hooks);
// Starts over when the lock is lost. Returns the exit code.
Task<int> elect(Process& process, const Settings& settings, const LockedCommand& command);

}  // namespace holder
