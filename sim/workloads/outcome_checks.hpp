// Compares what lockctl has sent to the servers after its command with what has happened to that command.
#pragma once

#include <optional>
#include <string>

#include "sim/workloads/attempt.hpp"

namespace sim {

struct BrokenPromise {
  const char* name;  // as in sim/checks.md
  std::string what;  // continues a sentence whose subject is lockctl
};

// These require that the attempt was granted.
std::optional<BrokenPromise> check_run_outcome(const Attempt& attempt, const CallLog& calls);
std::optional<BrokenPromise> check_job_outcome(const Attempt& attempt, const CallLog& calls,
                                               const holder::JobResult& result);
// Requires that lockctl has received a grant which it has neither kept nor left to expire. `has_ended` means
// that the servers have ended the hold, and not because lockctl closed its session.
std::optional<BrokenPromise> check_release(const holder::Grant& grant, const CallLog& calls, bool has_ended);

}  // namespace sim
