// Completes a release in the background, when the work of its shell has ended.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/script/local_shell.hpp"

namespace lockctl {

// Forks a process that waits for `shell.work()` and then ends the entry. Requires that this process has no
// client. Returns false and sets errno on failure.
bool release_after_work(LocalShell& shell, const holder::NamedEntry& entry,
                        const std::vector<std::string>& endpoints);

}  // namespace lockctl
