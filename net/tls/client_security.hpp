// How a client proves itself to servers, and they to it.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "net/tls/security.hpp"

namespace net {

// As it was told; empty: not at all.
struct ClientFiles {
  std::string certificate, key;
  std::string authorities;  // `none`: plainly
  std::string access_key;   // a file; the key itself only ever stands in LOCKD_ACCESS_KEY
};
inline constexpr const char* kNoAuthorities = "none";

struct ClientSecurity {
  Security security;
  std::vector<std::string> warnings;
};

// Where this user's ca.crt, client.crt, client.key and access-key are looked for. The error: no folder is
// his.
base::Result<std::string> home_folder();

// By those files and LOCKD_ACCESS_KEY, else by what is in ${XDG_CONFIG_HOME:-~/.config}/lockd. Before the
// first connection to these servers. The error is one line.
base::Result<ClientSecurity> open_client_security(const ClientFiles& given,
                                                  const std::vector<std::string>& endpoints);

}  // namespace net
