// The URL under which clients reach the HTTP port through a reverse proxy (--http-public-url).
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.hpp"
#include "net/dns/endpoint.hpp"

namespace net::http {

// All members are empty if the server has no such URL.
struct PublicUrl {
  std::string origin = {};  // as a browser sends it: in lower case, and without a default port
  std::string host = {};    // without port and brackets
  std::string prefix = {};  // the decoded path, without a final slash
};

base::Result<PublicUrl> parse_public_url(std::string_view text);

// Returns the URL at which a browser reaches the console of a server, or an empty string if none is known.
// `member_host` is the host at which the other servers reach it.
std::string console_url(const PublicUrl& public_url, Endpoint listen, const std::string& member_host,
                        bool is_tls);

}  // namespace net::http
