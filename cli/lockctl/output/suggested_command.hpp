// Writes lockctl command lines that a user can paste into a POSIX shell. They repeat the options that select
// the cluster and the credentials, but never a secret.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"

namespace lockctl {

// Returns `lockctl SUBCOMMAND NAME FLAGS...`. `full_name` includes its namespace.
std::string suggested_command(const Global& global, const std::string& subcommand,
                              const std::string& full_name, const std::vector<std::string>& flags);
// The same for a subcommand that takes no name.
std::string suggested_command(const Global& global, const std::string& subcommand);

}  // namespace lockctl
