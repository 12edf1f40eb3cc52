// lockctl release --owner ID without a name.
#pragma once

#include <string>

#include "cli/lockctl/verbs/hold.hpp"

namespace lockctl {

// Calls `release` for every hold of the owner within the namespace, and continues after a failure. Returns
// the exit code.
int release_all(const Global& global, const std::string& owner, const UseOfHold& release);

}  // namespace lockctl
