// `lockctl pool` and its subcommands.
#pragma once

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

Verb pool_verb();

Verb pool_add_verb();
Verb pool_rm_verb();
Verb pool_drain_verb();
Verb pool_enable_verb();

}  // namespace lockctl
