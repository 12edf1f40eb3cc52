// Parses server addresses: `host:port`, `[::1]:7101`, and for clients also `host` and `unix:/run/lockd.sock`.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.hpp"

namespace net {

// The port that clients use for an endpoint without one. The configuration in packaging/ listens on it.
inline constexpr std::uint16_t kDefaultPort = 7101;

// Names are in lower case and addresses in their canonical form, so equal endpoints have equal text.
struct Endpoint {
  std::string host;  // without brackets; or the path of a Unix socket
  std::uint16_t port = 0;

  bool is_path() const { return host.starts_with('/'); }

  auto operator<=>(const Endpoint&) const = default;
};

// Ignores white space and quotes around the text, and a leading `http://` or `tcp://`. Without
// `default_port`, the port is required. An error quotes the text and shows the valid form.
base::Result<Endpoint> parse_endpoint(std::string_view text, std::optional<std::uint16_t> default_port = {});
// Uses kDefaultPort, and also accepts a Unix socket.
base::Result<Endpoint> parse_client_endpoint(std::string_view text);
// These parse one or more endpoints, separated by commas or white space. A trailing comma is allowed.
base::Result<std::vector<Endpoint>> parse_endpoints(std::string_view text,
                                                    std::optional<std::uint16_t> default_port = {});
base::Result<std::vector<Endpoint>> parse_client_endpoints(std::string_view text);
// Returns to_string() of each endpoint: the form in which clients compare, cache and pass on endpoints.
base::Result<std::vector<std::string>> normalize_client_endpoints(std::string_view text);
// Checks that the path is absolute and short enough for a socket.
base::Status check_socket_path(std::string_view path);

// Returns text that parse_client_endpoint() accepts.
std::string to_string(const Endpoint& endpoint);

}  // namespace net
