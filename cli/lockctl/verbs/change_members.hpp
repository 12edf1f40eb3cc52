// The subcommands of `lockctl members`, which change the Raft configuration.
#pragma once

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

Verb promote_verb();
Verb remove_verb();
Verb replace_verb();
Verb priority_verb();
Verb address_verb();
Verb raise_level_verb();

}  // namespace lockctl
