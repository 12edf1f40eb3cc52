// Implements `lockctl pool drain --wait`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"

namespace lockctl {

// Waits until the current holds of these names have ended, and returns the exit code. A later hold, such as
// one for maintenance, is not awaited, and neither is a hold that this process runs under.
int await_holders(const Global& global, const std::vector<std::string>& full_names,
                  std::optional<base::Duration> limit);

}  // namespace lockctl
