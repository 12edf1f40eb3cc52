// Replies that describe the server. Client libraries request most of them on their own.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/redis/protocol/resp.hpp"

namespace redis {

// The address of a Redis port.
struct ServerAddress {
  std::string host;
  std::string port;
  bool operator==(const ServerAddress&) const = default;
};
// Both use `host:port`, with an IPv6 address in brackets.
std::string to_string(const ServerAddress& address);
std::optional<ServerAddress> parse_address(const std::string& text);

Reply hello_reply(int protocol);
Reply command_reply(const Arguments& args, std::size_t commands);
Reply config_reply(const Arguments& args);
// Every healthy server is a master. An unhealthy one describes itself as a replica that has lost its master.
Reply info_reply(std::size_t clients, std::size_t blocked_clients, bool is_healthy);
Reply role_reply(bool is_healthy);

}  // namespace redis
