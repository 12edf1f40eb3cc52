// lockctl release --owner ID without a name.
#pragma once

#include <functional>
#include <string>

#include "cli/lockctl/verbs/hold.hpp"

namespace lockctl {

// Calls `release` for every name within the namespace that the owner may hold, and continues after a failure.
// Returns the exit code. `release` returns one too, which is 1 if the owner does not hold the name.
int release_all(const Global& global, const std::string& owner,
                const std::function<int(const Hold&)>& release);

}  // namespace lockctl
