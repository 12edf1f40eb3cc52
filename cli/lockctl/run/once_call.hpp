// One request of `lockctl once`: it runs the command or replays another caller's outcome.
#pragma once

#include "cli/lockctl/run/once_runner.hpp"

namespace lockctl {

// Returns the settings with the time for which a call waits for an unreachable cluster. The call of a
// scheduled job has only one chance in its period, so it outlasts a reboot unless the user has set a timeout.
Global with_outage_timeout(const Global& global, const Once& once);

CallEnd run_once(const Global& global, const Once& once);

}  // namespace lockctl
