// The port through which logic above the client protocol reads clocks and schedules callbacks.
// net::EventLoop implements it with Asio, and sim::EventLoop with simulated time.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>

#include "core/base/time.hpp"

namespace client {

// A one-shot timer. Destroying it cancels it.
class Timer {
 public:
  virtual ~Timer() = default;
  // Replaces the pending wait. The event loop calls `expired` at most once, and never from within this call.
  // The callback may restart or destroy the timer.
  virtual void start(base::Duration after, std::function<void()> expired) = 0;
  virtual void cancel() = 0;
};

class EventLoop {
 public:
  virtual ~EventLoop() = default;
  // Returns the monotonic time, in which a Driver states its deadlines.
  virtual base::Instant now() const = 0;
  // Returns the time since 1970, which can jump.
  virtual std::chrono::nanoseconds wall_time() const = 0;
  virtual std::uint64_t random_seed() = 0;
  // Runs the callback soon, in the order of posting, and never from within this call.
  virtual void post(std::function<void()> callback) = 0;
  // The timer must not outlive this loop.
  virtual std::unique_ptr<Timer> make_timer() = 0;
};

}  // namespace client
