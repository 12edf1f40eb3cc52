// The process above the guard: it kills what the guard can kill no more.
#pragma once

#include <sys/types.h>

#include "core/base/time.hpp"

namespace lockctl::guard {

// What the guard tells it, as bytes: both are one program.
struct GuardState {
  base::Instant kill_at;  // the origin: not yet
  pid_t command = 0;
};

// `from_guard`: where its states arrive. `to_lockctl`: to lockctl, told when the watchdog did what the guard
// should have done. It acts `grace` after the guard should have.
struct WatchdogConfig {
  pid_t guard;
  int from_guard;
  int to_lockctl;
  base::Duration grace;
  pid_t session;  // of whoever runs lockctl
  pid_t witness;  // another child, or -1
};

// Until the guard is over, and all that it ran.
[[noreturn]] void run_watchdog(const WatchdogConfig& config);

// Before everybody else in the queue for a processor, where that is permitted; what it forks is not.
void raise_priority();

}  // namespace lockctl::guard
