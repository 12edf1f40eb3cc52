// Replies that describe the server. Client libraries request most of them on their own.
#pragma once

#include <string>
#include <vector>

#include "core/redis/protocol/resp.hpp"

namespace redis {

// The address at which a client has reached this server.
struct ServerAddress {
  std::string host;
  std::string port;
};

Reply hello_reply(int protocol);
Reply command_reply(const Arguments& args, std::size_t commands);
Reply config_reply(const Arguments& args);
Reply info_reply(std::size_t clients, std::size_t blocked_clients, bool is_healthy);
Reply role_reply(bool is_healthy);
// `members` are the addresses of the cluster's servers. Only SENTINEL SENTINELS needs them.
Reply sentinel_reply(const Arguments& args, const ServerAddress& server,
                     const std::vector<std::string>& members);

}  // namespace redis
