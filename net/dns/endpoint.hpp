// Where a server listens: `host:port`, `[::1]:7100`, `name.example:7100`, and for clients on its machine
// `unix:/run/lockd.sock`.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.hpp"

namespace net {

// Normalised: names in lower case, addresses in their canonical form, so that equal places compare equal as
// text.
struct Endpoint {
  std::string host;  // without brackets; or the path of a Unix socket
  std::uint16_t port = 0;

  bool is_path() const { return host.starts_with('/'); }

  auto operator<=>(const Endpoint&) const = default;
};

// Port 1 to 65535. Blanks and quotes around it count for nothing, nor does `http://` in front. The error
// quotes the text and says what would be right.
base::Result<Endpoint> parse_endpoint(std::string_view text);
// Or a Unix socket, which no server is known by to others.
base::Result<Endpoint> parse_client_endpoint(std::string_view text);
// As flags, variables and files have them: separated by commas, blanks or lines; one comma may stand at the
// end. At least one.
base::Result<std::vector<Endpoint>> parse_endpoints(std::string_view text);
base::Result<std::vector<Endpoint>> parse_client_endpoints(std::string_view text);
// Absolute, and no longer than the system takes for a socket.
base::Status check_socket_path(std::string_view path);

// As parse_client_endpoint reads it.
std::string to_string(const Endpoint& endpoint);

}  // namespace net
