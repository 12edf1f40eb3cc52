// The URL under which clients reach the HTTP port through a reverse proxy (--http-public-url).
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.hpp"

namespace net::http {

// All members are empty if the server has no such URL.
struct PublicUrl {
  std::string origin = {};  // as a browser sends it: in lower case, and without a default port
  std::string host = {};    // without port and brackets
  std::string prefix = {};  // the decoded path, without a final slash
};

base::Result<PublicUrl> parse_public_url(std::string_view text);

}  // namespace net::http
