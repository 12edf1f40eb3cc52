// What a client has chosen for its connection with CLIENT, HELLO and SELECT.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/redis/protocol/resp.hpp"

namespace redis {

struct ClientOptions {
  std::int64_t id = 0;
  std::string name = {};
  int protocol = 2;
  std::string database_prefix = {};
  std::string access_key = {};
  bool are_replies_on = true;
  int replies_to_skip = 0;  // counts the current command too

  // Handles CLIENT.
  Reply client(const Arguments& args);
  // Takes the options of HELLO. Returns the error if one is invalid.
  std::optional<Reply> hello(const Arguments& args);
};

}  // namespace redis
