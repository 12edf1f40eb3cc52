// lockctl access and its subcommands.
#pragma once

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

Verb access_verb();

Verb access_allow_verb();
Verb access_disallow_verb();
Verb access_join_verb();
Verb access_leave_verb();
Verb access_key_verb();
Verb access_revoke_verb();
Verb access_quota_verb();
Verb access_test_verb();

}  // namespace lockctl
