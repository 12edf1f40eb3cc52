// The limits on what a Redis client sends.
#pragma once

#include <cstddef>

namespace redis {

// These two apply to one command as it arrives.
inline constexpr std::size_t kCommandBytesMax = 1u << 20;
inline constexpr std::size_t kArgumentsMax = 100'000;
// Commands between MULTI and EXEC.
inline constexpr std::size_t kQueuedMax = 10'000;

}  // namespace redis
