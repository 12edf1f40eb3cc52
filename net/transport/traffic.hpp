// What has gone over connections of one kind, and what of it waits in memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>

namespace net {

struct Traffic {
  std::uint64_t bytes_in = 0;
  std::uint64_t bytes_out = 0;
  std::uint64_t frames_in = 0;
  std::uint64_t frames_out = 0;
  std::size_t held = 0;  // bytes of frames that aren't whole yet, and of those that nobody has taken yet
  // Beyond it whoever holds more than a little of it is closed.
  std::size_t held_max = std::numeric_limits<std::size_t>::max();
};

}  // namespace net
