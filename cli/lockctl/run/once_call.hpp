// One request of `lockctl once`: it runs the command or replays another caller's outcome.
#pragma once

#include "cli/lockctl/run/once_runner.hpp"

namespace lockctl {

CallEnd run_once(const Global& global, const Once& once);

}  // namespace lockctl
