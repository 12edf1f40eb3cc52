// Completes a release from a trap in the background, when the script's foreground command has ended.
#pragma once

#include <functional>
#include <vector>

#include "cli/common/process.hpp"

namespace lockctl {

// Forks a process that calls `release` when the commands and their work have ended. Requires that this
// process has no client. Returns false and sets errno on failure.
bool release_after(const std::vector<cli::Process>& commands, const std::function<void()>& release);

}  // namespace lockctl
