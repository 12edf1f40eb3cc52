// The identity of a caller.
#pragma once

#include <string>

#include "core/base/fields.hpp"

namespace lock {

// The server that accepted the request fills this in. What the client claims is never used.
struct Identity {
  // The name in the client's certificate, or `unix:` and its user on the server's machine. It is empty if the
  // client is not authenticated by either.
  std::string name = {};
  // The SHA-256 (32 bytes) of the access key that the client presented, or empty. The cluster maps it to an
  // account.
  std::string key = {};
  // The certificate belongs to a server of this cluster, which may request membership.
  bool is_server = false;
  // The client could have presented a certificate or an access key and presented neither. It is served only
  // if rules state what everybody may do.
  bool is_unauthenticated = false;

  bool operator==(const Identity&) const = default;
  // `is_server` matters only to the server that checked the certificate.
  FIELDS(name, key, is_unauthenticated);
};

}  // namespace lock
