// The credentials and the origin of a request.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.hpp"
#include "core/http/message.hpp"
#include "net/http/public_url.hpp"

namespace net::http {

// Returns the access key in an `Authorization` header, or an empty string if there is no header. The header
// is `Bearer KEY`, or `Basic` with the key as password and any user name. A header without a key is an error,
// so that its sender is not treated as anonymous.
base::Result<std::string> access_key_of(std::string_view authorization);

// The names under which a browser may reach this server, besides IP addresses and localhost.
struct Site {
  std::string listen_host = {};
  PublicUrl public_url = {};
};

// Fails if a page of another site may have sent the request: it is cross-origin, or a browser sent it in
// plaintext to a host name that is not this server's (DNS rebinding). Other clients may use any host name.
base::Status check_origin(const ::http::Request& request, bool is_tls, const Site& site);

}  // namespace net::http
