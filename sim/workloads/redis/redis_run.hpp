// What the Redis clients of all ports of a run share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "sim/check/redis/history.hpp"

namespace sim {

namespace observed = check::redis;

struct RedisRun {
  observed::History history;
  std::map<std::uint64_t, std::size_t> in_use;  // the key sets for new rounds, by slot
  std::uint64_t last_number = 0;                // makes values, names and watchers unique
};

}  // namespace sim
