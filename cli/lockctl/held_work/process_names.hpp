// The names that `ps -e` shows for the helper processes of lockctl.
#pragma once

#include <sys/types.h>

#include "cli/lockctl/held_work/process_probe.hpp"

namespace lockctl {

inline constexpr const char* kLockctlName = "lockctl";
inline constexpr const char* kGuardName = "lock-guard";
// A user who kills the processes with "lock" in their names must not hit the witness without the command.
inline constexpr const char* kWitnessName = "signal-witness";
inline constexpr const char* kRenewerName = "lock-keeper";
inline constexpr const char* kRenewerWatchdogName = "lock-watchdog";
inline constexpr const char* kOutputCopierName = "output-copier";
inline constexpr const char* kRelayName = "lockd-relay";
inline constexpr const char* kDevCleanupName = "dev-cleanup";

// The lease renewer of `acquire` and its watchdog are no script's work, and end by themselves.
inline bool is_renewer(pid_t pid) {
  const auto name = command_name_of(pid);
  return name == kRenewerName || name == kRenewerWatchdogName;
}

}  // namespace lockctl
