// Handles SENTINEL.
#pragma once

#include <optional>
#include <string>

#include "core/redis/server_commands.hpp"

namespace redis {

class Sentinel {
 public:
  Reply reply(const Arguments& args, const ServerAddress& server) const {
    return sentinel_reply(args, server, {});
  }
  bool is_healthy() const { return true; }
  // Returns nullopt if the command may run. Its name is in upper case.
  std::optional<Reply> refusal(const std::string&) const { return std::nullopt; }
};

}  // namespace redis
