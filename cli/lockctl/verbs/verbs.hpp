// The subcommands that only send requests to the servers, and `completion`.
#pragma once

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

Verb release_verb();
Verb renew_verb();
Verb check_verb();
Verb downgrade_verb();
Verb break_verb();
Verb status_verb();
Verb ls_verb();
Verb jobs_verb();
Verb watch_verb();
Verb audit_verb();
Verb health_verb();
Verb members_verb();
Verb transfer_verb();
Verb snapshot_verb();
Verb backup_verb();
Verb metrics_verb();
Verb limits_verb();
Verb grace_verb();
// `all` returns the verbs to complete.
Verb completion_verb(std::vector<Verb> (*all)());

}  // namespace lockctl
