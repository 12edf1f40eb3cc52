// Who asks.
#pragma once

#include <string>

#include "core/base/fields.hpp"

namespace lock {

// As the server has made sure of it that took the request in; never as the client says.
struct Identity {
  // Of its certificate; of its user on the server's machine with `unix:` in front. Empty: nobody has vouched.
  std::string name = {};
  // The SHA-256 of the access key that it showed, 32 bytes; empty: none. The cluster knows whose that is.
  std::string key = {};
  // Its certificate is that of a server of this cluster, which may ask for a place in it.
  bool is_server = false;
  // It could have shown a certificate or an access key, and has shown neither: it is served only where rules
  // say what everybody may do.
  bool is_stranger = false;

  bool operator==(const Identity&) const = default;
  // `is_server` matters only to the server that checked the certificate.
  FIELDS(name, key, is_stranger);
};

}  // namespace lock
