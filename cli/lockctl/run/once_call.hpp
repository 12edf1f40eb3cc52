// One request of `lockctl once`: it runs the command or replays another caller's outcome.
#pragma once

#include <optional>

#include "cli/lockctl/run/once_runner.hpp"

namespace lockctl {

// Returns the exit code.
int run_once(const Global& global, const Once& once);

// Returns the period of the name's status record. `view` may be null.
std::optional<lock::Period> stored_period(const lock::NameView* view);

}  // namespace lockctl
