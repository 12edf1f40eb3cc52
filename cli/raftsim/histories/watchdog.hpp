// Limits the time and the memory of work that cannot be interrupted everywhere.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>

namespace raftsim {

// Returns three quarters of the memory that this process can use.
std::uint64_t default_memory_limit();

class Watchdog {
 public:
  enum class End { finished, out_of_time, out_of_memory };

  Watchdog(std::optional<std::chrono::nanoseconds> time, std::uint64_t bytes) : time_(time), bytes_(bytes) {}

  // Runs `work` in another thread. If `work` exceeds the memory limit, or does not return soon after
  // is_over() has become true, it is left running. The caller must then end the process without destroying
  // anything that `work` uses.
  End run(std::function<void()> work);
  bool is_over() const { return is_over_; }

 private:
  std::optional<std::chrono::nanoseconds> time_;
  std::uint64_t bytes_;
  std::atomic<bool> is_over_ = false;
};

}  // namespace raftsim
