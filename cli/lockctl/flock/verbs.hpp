// The subcommand that replaces flock(1).
#pragma once

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

Verb flock_verb();

}  // namespace lockctl
