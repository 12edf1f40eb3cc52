// Reads the file of lockd's --config: TOML, or the looser syntax of existing files that are not TOML.
#pragma once

#include "cli/lockd/origins.hpp"

namespace CLI {
class App;
}

namespace lockd {

// Installs the reader in `app`, which must have the flag --config. While `app` parses, the reader records in
// `origins` the line of each setting that no flag or variable overrides.
void use_config_reader(CLI::App& app, Origins& origins);

}  // namespace lockd
