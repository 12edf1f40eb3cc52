// The client's side of RESP2. It shares no code with the port.
#pragma once

#include <string>
#include <string_view>

#include "sim/workloads/redis/redis_run.hpp"

namespace sim {

std::string encode_redis_command(const observed::Arguments& command);
// Removes one complete reply from the front of `bytes`.
observed::Reply take_redis_reply(std::string_view& bytes);

}  // namespace sim
