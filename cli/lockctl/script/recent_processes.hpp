// Tests the processes that were started after a given one, without listing the others. Linux assigns pids in
// rising order until they wrap around, which few forks rule out.
#pragma once

#include <cstdint>
#include <functional>
#include <sys/types.h>

namespace lockctl {

// Returns the number of processes and threads that were created since the boot, or 0 if it is not known.
std::uint64_t count_forks();

// Returns false if `matches` is false for every process that was started after `first`. Also returns true
// if those are many, or not known. `forks` is the count_forks() at the start of `first`.
bool may_have_started_since(pid_t first, std::uint64_t forks, const std::function<bool(pid_t)>& matches);

}  // namespace lockctl
