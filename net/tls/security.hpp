// The transport security settings of this process.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/api/identity.hpp"

namespace net {

class CredentialSource;

// Opens an in-process connection with the given identity, which the server trusts without a proof.
using Admission = std::function<int(const lock::Identity&)>;

struct Security {
  std::shared_ptr<CredentialSource> credentials = {};  // null if TLS is off
  // Whether a server with credentials also accepts and makes plaintext connections.
  bool plain_too = false;
  // A client sends this key over TLS and Unix sockets, never over plain TCP.
  std::string access_key = {};
  // A client inside the server's process uses this to get a connected socket in place of any endpoint.
  std::function<int()> connect_in_process = {};
};

}  // namespace net
