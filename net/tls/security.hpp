// How this process speaks with others.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/api/identity.hpp"

namespace net {

class CredentialSource;

// Security::way_in as some caller, whom the server takes at this process's word.
using Admission = std::function<int(const lock::Identity&)>;

struct Security {
  std::shared_ptr<CredentialSource> credentials = {};  // null: everything is plain
  // Of a server that has credentials: also with those that speak no TLS.
  bool plain_too = false;
  // Of a client: shown over TLS and to Unix sockets, never plainly.
  std::string access_key = {};
  // Of a client within a server's own process (Admission): a connected socket, in the place of any endpoint.
  std::function<int()> way_in = {};
};

}  // namespace net
