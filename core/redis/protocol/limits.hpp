// The limits on what a Redis client sends.
#pragma once

#include <cstddef>

namespace redis {

// These two apply to one command as it arrives.
inline constexpr std::size_t kCommandBytesMax = 1u << 20;
inline constexpr std::size_t kArgumentsMax = 100'000;
// Commands between MULTI and EXEC.
inline constexpr std::size_t kQueuedMax = 10'000;
// The memory of those commands. Only arguments of less than 3 bytes on average reach this limit before the
// limit on their total length.
inline constexpr std::size_t kQueuedMemoryMax = 16u << 20;

}  // namespace redis
