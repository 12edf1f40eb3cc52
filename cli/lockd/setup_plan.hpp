// Works out the files of a server from its bundle and its present configuration, without writing anything.
#pragma once

#include <string>
#include <vector>

#include "cli/common/bundle.hpp"
#include "cli/common/file_update.hpp"
#include "cli/lockd/failed.hpp"

namespace lockd {

struct SetupRequest {
  std::string config;  // an absolute path
  std::string data;    // empty: as configured, or the package's
  bool force = false;
  std::optional<cli::FileOwner> owner = {};  // of the private key
  std::string socket = {};                   // for a server that has none; may be empty
};

struct SetupPlan {
  std::vector<cli::WantedFile> files;
  std::string data;
  std::string founded_file;
  std::string address;
  bool is_first = false;       // No set-up has named this server's cluster yet.
  bool needs_restart = false;  // Otherwise a reload applies the files.
  std::vector<std::string> warnings = {};
};

base::Variant<SetupPlan, Failed> plan_setup(cli::Bundle bundle, const SetupRequest& request);

}  // namespace lockd
