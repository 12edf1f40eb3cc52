// Finds and loads a client's TLS credentials and access key.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "net/tls/security.hpp"

namespace net {

// The values that the user gave. An empty string means that none was given.
struct ClientFiles {
  std::string certificate, key;
  std::string authorities;  // `none` turns TLS off
  std::string access_key;   // a file name; the key itself is accepted only in LOCKD_ACCESS_KEY

  // The configuration line that each value came from, for error messages. Variables are detected without it.
  struct Origins {
    std::string certificate, key, authorities, access_key;
  };
  Origins origins = {};
};
inline constexpr const char* kNoAuthorities = "none";

struct ClientSecurity {
  Security security;
  std::vector<std::string> warnings;
};

// Returns the directory that is searched for ca.crt, client.crt, client.key and access-key. Fails if the user
// has no configuration directory.
base::Result<std::string> home_folder();

// Uses the given files and LOCKD_ACCESS_KEY, or else the files in ${XDG_CONFIG_HOME:-~/.config}/lockd. A
// client calls this before its first connection to `endpoints`. An error is one line.
base::Result<ClientSecurity> open_client_security(const ClientFiles& given,
                                                  const std::vector<std::string>& endpoints);

}  // namespace net
