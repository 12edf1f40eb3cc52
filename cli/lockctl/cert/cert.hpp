// The subcommands of `lockctl cert`.
#pragma once

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

Verb cert_ca_verb();
Verb cert_server_verb();
Verb cert_client_verb();
Verb cert_renew_verb();
Verb cert_revoke_verb();
Verb cert_show_verb();

}  // namespace lockctl
