// The machine that a server's certificate is for.
#pragma once

#include <string_view>

#include "core/base/result.hpp"
#include "net/dns/endpoint.hpp"

namespace lockctl {

// As others know it: an address in its canonical form, or a DNS name in lower case, before which `*.` may
// stand where it has two labels at least. An endpoint is taken for its host. Port 0: none was given.
base::Result<net::Endpoint> parse_server_host(std::string_view text);

}  // namespace lockctl
