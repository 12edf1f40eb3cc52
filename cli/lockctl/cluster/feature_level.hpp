// Reads the cluster's feature level. Servers below level 3 list no jobs and no pools, and report no error.
#pragma once

#include <functional>

#include "cli/lockctl/args/global.hpp"
#include "core/api/request.hpp"

namespace lockctl {

// Passes the level to `on_level`, which returns the exit code. Errors are handled as by request_once().
int request_level(const Global& global, lock::Consistency consistency,
                  const std::function<int(base::Level)>& on_level);

// Returns 0 at the `needed` level or above. Otherwise it reports that the cluster must be upgraded.
int require_level(const Global& global, lock::Consistency consistency, base::Level needed);

}  // namespace lockctl
