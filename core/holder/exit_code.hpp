// The exit codes of lockctl. They follow flock(1) and timeout(1).
#pragma once

namespace holder {

enum ExitCode : int {  // NOLINT(performance-enum-size): it mixes with the codes of commands
  kYes = 0,
  kNo = 1,
  kUsage = 2,
  kFlockFailed = 71,  // EX_OSERR, as in flock(1)
  kUnknownOutcome = 120,
  kDeadlock = 121,
  kLost = 122,
  kMixture = 123,
  kNotInTime = 124,
  kFailed = 125,
  kNotExecutable = 126,
  kNotFound = 127,
  kSignalBase = 128,
};

}  // namespace holder
