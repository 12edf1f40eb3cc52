// Connects a server to its Redis port, for what the client protocol does not carry.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/api/admin.hpp"

namespace net {

// Only the server's thread uses it. The port fills it when it opens, and resets it when it closes.
struct RedisHooks {
  std::string address = {};  // reported as lock::Health::redis_address
  std::function<std::vector<lock::Metric>()> metrics = {};
  // The first group has another leader, or this server has caught up or fallen behind.
  std::function<void()> health_changed = {};
  // The callback runs on the port's thread.
  std::function<void(const lock::AskRedisPort&, std::function<void(lock::RedisPortState)>)> ask = {};
};

}  // namespace net
