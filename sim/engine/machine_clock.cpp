#include "sim/engine/machine_clock.hpp"

#include <algorithm>
#include <iterator>

#include "core/base/check.hpp"

namespace sim {

namespace {
constexpr std::int64_t kMillion = 1'000'000;
}

Clock::Clock(const Queue& world, Duration offset, std::int64_t drift_ppm, Duration wall_offset)
    : world_(world), stretches_{{Time(0), offset}}, rate_(kMillion + drift_ppm), wall_offset_(0) {
  CHECK(rate_ > 0);
  step_wall(wall_offset);
}

// Computes floor(t * rate / 10^6). Whole millions are handled separately, to avoid overflow and rounding.
Instant Clock::at(Time time, const Stretch& stretch) const {
  const auto t = time.count();
  CHECK(t >= 0);
  return {stretch.offset + Duration(t / kMillion * rate_ + t % kMillion * rate_ / kMillion)};
}

Instant Clock::at(Time time) const {
  auto stretch = stretches_.rbegin();
  while (stretch->from > time) ++stretch;
  return at(time, *stretch);
}

Time Clock::when(Instant local) const {
  auto stretch = stretches_.rbegin();
  // The clock may have reached this value before a jump, or by the jump.
  while (stretch->from > Time(0) && at(stretch->from, *stretch) >= local) {
    const auto before = std::next(stretch);
    if (at(stretch->from, *before) < local) return stretch->from;
    stretch = before;
  }
  const auto l = (local.since_origin - stretch->offset).count();
  if (l <= 0) return Time(0);
  return Time(l / rate_ * kMillion + (l % rate_ * kMillion + rate_ - 1) / rate_);
}

void Clock::jump(Duration by) {
  CHECK(by >= Duration::zero());
  stretches_.push_back({world_.now(), stretches_.back().offset + by});
}

// The limit keeps every date after 1970, and within 64 bits of nanoseconds.
void Clock::step_wall(Duration by) {
  constexpr Duration kOffsetMax = std::chrono::years(50);
  wall_offset_ =
      std::clamp(wall_offset_ + std::clamp(by, -2 * kOffsetMax, 2 * kOffsetMax), -kOffsetMax, kOffsetMax);
}

}  // namespace sim
