// The clocks of one simulated machine, in integer arithmetic. The monotonic clock and the wall clock drift
// together, but each has its own origin and its own jumps.
#pragma once

#include <vector>

#include "core/host/ports/ports.hpp"
#include "sim/engine/event_queue.hpp"

namespace sim {

class Clock : public host::Clock {
 public:
  // Runs at (1 + drift_ppm / 1,000,000) of real time; -1,000,000 < drift_ppm.
  Clock(const Queue& world, Duration offset, std::int64_t drift_ppm, Duration wall_offset = {});

  Instant now() const override { return at(world_.now()); }
  Instant at(Time time) const;
  // The first moment of the world at which this clock showed `local` or later, or is to, should it not jump
  // any more.
  Time when(Instant local) const;
  // Monotonic: only forward, by >= 0.
  void jump(Duration by);
  std::int64_t drift_ppm() const { return rate_ - 1'000'000; }

  // Returns how far the wall clock is past the true start of the run.
  Duration wall() const { return at(world_.now(), {Time(0), wall_offset_}).since_origin; }
  // Returns the same since 1970. A run starts on 2026-01-01.
  Duration wall_time() const { return std::chrono::seconds(1'767'225'600) + wall(); }
  // Returns the sum of its initial offset and its steps.
  Duration wall_offset() const { return wall_offset_; }
  void step_wall(Duration by);

 private:
  // From a jump to the next.
  struct Stretch {
    Time from;
    Duration offset;
  };
  Instant at(Time time, const Stretch& stretch) const;

  const Queue& world_;
  std::vector<Stretch> stretches_;
  std::int64_t rate_;  // local ns in a million of the world's
  Duration wall_offset_;
};

}  // namespace sim
