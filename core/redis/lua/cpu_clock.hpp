// The port through which the limits on a script's time read their clocks.
#pragma once

#include <chrono>

namespace redis {

class CpuClock {
 public:
  virtual ~CpuClock() = default;
  // Returns the processor time of the calling thread, which stands still while the thread is not scheduled.
  virtual std::chrono::nanoseconds thread_time() = 0;
  // Returns a monotonic time that is cheap to read and advances at least as fast as thread_time().
  virtual std::chrono::nanoseconds coarse_time() = 0;
};

}  // namespace redis
