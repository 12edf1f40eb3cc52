// The transport security settings of this process.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/api/identity.hpp"

namespace net {

class Channel;
class CredentialSource;

// Opens a channel to the server with the given identity, which the server trusts without a proof.
using Admission = std::function<std::shared_ptr<Channel>(const lock::Identity&)>;

struct Security {
  std::shared_ptr<CredentialSource> credentials = {};  // null if TLS is off
  // Whether a server with credentials also accepts and makes plaintext connections.
  bool plain_too = false;
  // A client sends this key over TLS and Unix sockets, never over plain TCP.
  std::string access_key = {};
  // A client inside the server's process uses this to get a channel in place of any endpoint.
  std::function<std::shared_ptr<Channel>()> connect_in_process = {};
};

}  // namespace net
