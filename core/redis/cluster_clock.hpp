// The wall time of the Redis port: the median of the members' clocks, so that all servers agree on it
// whichever of them leads. Of two middle clocks it is the earlier one, by which nothing expires too soon.
// A Monitor supplies the other clocks. Without one, this is the server's own clock.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <vector>

#include "core/client/event_loop.hpp"

namespace redis {

class ClusterClock {
 public:
  // A wall clock minus EventLoop::now(). It stays valid while that clock's server is down.
  using Offset = std::chrono::nanoseconds;

  explicit ClusterClock(client::EventLoop& loop) : loop_(loop) {}

  // Returns the time since 1970. It stands still instead of going back by less than a second.
  std::chrono::nanoseconds now();
  // Returns the first of `count` consecutive microseconds from now on, which no other call gets.
  std::chrono::microseconds reserve(std::size_t count);

  // Returns the offset of a clock that showed `time_us` at some moment between `sent` and now, or nullopt if
  // that is no valid time. A slow reply does not spoil the `former` estimate.
  std::optional<Offset> estimate(std::int64_t time_us, base::Instant sent,
                                 std::optional<Offset> former) const;
  bool is_near_own(Offset offset) const;
  void set_others(std::vector<Offset> offsets);

  // A server that has just started does not know whether its own clock is right.
  bool is_ready() const { return is_ready_; }
  void set_ready(bool is_ready);
  // Requires that the clock is not ready.
  void when_ready(std::function<void()> then) { waiting_.push_back(std::move(then)); }

 private:
  Offset own_offset() const { return loop_.wall_time() - loop_.now().since_origin; }

  client::EventLoop& loop_;
  std::vector<Offset> others_;  // sorted
  std::chrono::nanoseconds last_{0};
  std::chrono::microseconds reserved_until_{0};
  bool is_ready_ = true;
  std::vector<std::function<void()>> waiting_;
};

}  // namespace redis
