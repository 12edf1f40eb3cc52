// A bundle has all that one machine needs to be a server or a client of a cluster with TLS. It is a
// configuration file with the certificates as text. docs/reference/configuration.md describes the format.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.hpp"

namespace cli {

struct Bundle {
  enum class Role { server, client };

  std::vector<std::string> servers;
  // These are in PEM. A server with an empty `cert` and `key` keeps those that it has.
  std::string ca, cert, key;
  // Only the bundle of a server has these.
  std::string cluster = {};
  std::string advertise = {};
  std::string administrator = {};          // may be empty
  std::vector<std::string> settings = {};  // See parse_server_setting().
};

struct ServerSetting {
  std::string name;
  std::string value;  // An empty one restores the default.
};
// Parses NAME=VALUE. It refuses the settings that `lockd setup` decides itself.
base::Result<ServerSetting> parse_server_setting(const std::string& text);

std::string text_of(const Bundle& bundle);
// Reads the file, or standard input for `-`. It checks only that the settings are those of the role.
base::Result<Bundle> read_bundle(const std::string& path, Bundle::Role role);

}  // namespace cli
