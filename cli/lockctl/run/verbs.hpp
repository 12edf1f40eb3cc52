// The subcommands that run a command or keep a lock for one.
#pragma once

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

Verb run_verb();
Verb once_verb();
Verb elect_verb();
Verb fence_verb();
Verb acquire_verb();

}  // namespace lockctl
