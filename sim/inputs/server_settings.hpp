// Reads the settings that matter to a scenario from a configuration file of lockd.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/result.hpp"

namespace sim {

struct ServerSettings {
  // The values are JSON, by their path below `cluster`, such as `tuning.heartbeat`.
  std::map<std::string, std::string> values;
  std::vector<std::string> ignored;  // the other keys of the file
};

base::Result<ServerSettings> read_server_settings(const std::string& path);

}  // namespace sim
