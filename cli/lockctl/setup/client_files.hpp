// Installs a client's bundle in ~/.config/lockd, where lockctl finds it.
#pragma once

#include <string>
#include <vector>

#include "cli/common/bundle.hpp"
#include "cli/common/file_update.hpp"

namespace lockctl {

// Returns why installing the bundle would replace the set-up for another cluster, or an empty
// text.
std::string describe_other_setup(const std::string& directory, const cli::Bundle& bundle);

// Returns whether the directory has a certificate of that account, and trusts a CA of the bundle.
bool is_set_up_as(const std::string& directory, const std::string& account, const cli::Bundle& bundle);

// The configuration file keeps its other settings.
base::Result<std::vector<cli::WantedFile>> client_files(const std::string& directory,
                                                        const cli::Bundle& bundle);

}  // namespace lockctl
