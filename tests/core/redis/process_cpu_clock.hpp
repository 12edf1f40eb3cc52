// The real processor time, for tests that run scripts on one thread.
#pragma once

#include <ctime>

#include "core/redis/lua/cpu_clock.hpp"

namespace redis {

struct ProcessCpuClock : CpuClock {
  std::chrono::nanoseconds thread_time() override {
    return std::chrono::nanoseconds(std::clock() * (1'000'000'000 / CLOCKS_PER_SEC));
  }
  std::chrono::nanoseconds coarse_time() override {
    return std::chrono::steady_clock::now().time_since_epoch();
  }
};

}  // namespace redis
