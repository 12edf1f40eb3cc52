// The credentials and the origin of a request.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.hpp"

namespace net::http {

// Returns the access key in an `Authorization` header, or an empty string if there is no header. The header
// is `Bearer KEY`, or `Basic` with the key as password and any user name. A header without a key is an error,
// so that its sender is not treated as anonymous.
base::Result<std::string> access_key_of(std::string_view authorization);

// Fails if a web page may have sent the request without its user's knowledge: the origin differs from the
// host, or the request reached a loopback port under a foreign name (DNS rebinding).
base::Status check_origin(std::string_view origin, std::string_view host, bool is_loopback);

}  // namespace net::http
