// lockctl groups and its subcommands.
#pragma once

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

Verb groups_verb();
Verb groups_set_verb();

}  // namespace lockctl
