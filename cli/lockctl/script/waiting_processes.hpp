// Finds the part of a script's work that only waits for the script's lock, and so must not keep it.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "cli/common/process.hpp"

namespace lockctl {

// Returns the `waiters` that belong to `work`, with their ancestors, their helper processes and the later
// stages of their pipelines. The other children of an ancestor may be working.
std::set<pid_t> waiting_processes(const std::map<pid_t, cli::Process>& work,
                                  const std::vector<pid_t>& waiters);

}  // namespace lockctl
