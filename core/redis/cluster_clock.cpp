#include "core/redis/cluster_clock.hpp"

#include <algorithm>
#include <utility>

namespace redis {
namespace {

constexpr std::chrono::seconds kSmallDifference{1};
// The year 2223. Sums of such times still fit into 64 bits of nanoseconds.
constexpr std::int64_t kTimeMaxUs = 8'000'000'000'000'000;

}  // namespace

std::chrono::nanoseconds ClusterClock::now() {
  // The own clock is the median if it lies between the two others that surround the middle.
  auto time = loop_.wall_time();
  const auto elapsed = loop_.now().since_origin;
  const auto middle = others_.size() / 2;
  if (middle > 0) time = std::max(time, elapsed + others_[middle - 1]);
  if (!others_.empty()) time = std::min(time, elapsed + others_[middle]);
  if (time > last_ || last_ - time >= kSmallDifference) last_ = time;
  return last_;
}

std::chrono::microseconds ClusterClock::reserve(std::size_t count) {
  auto first = std::chrono::floor<std::chrono::microseconds>(now());
  // A greater difference means that the clock was set back.
  if (reserved_until_ - first < kSmallDifference) first = std::max(first, reserved_until_);
  reserved_until_ = first + std::chrono::microseconds(count);
  return first;
}

std::optional<ClusterClock::Offset> ClusterClock::estimate(std::int64_t time_us, base::Instant sent,
                                                           std::optional<Offset> former) const {
  if (time_us <= 0 || time_us > kTimeMaxUs) return std::nullopt;
  const std::chrono::microseconds time(time_us);
  const Offset least = time - loop_.now().since_origin, most = time - sent.since_origin;
  return std::max(least, std::min(former.value_or(least), most));
}

bool ClusterClock::is_near_own(Offset offset) const {
  return std::chrono::abs(offset - own_offset()) < kSmallDifference;
}

void ClusterClock::set_others(std::vector<Offset> offsets) {
  others_ = std::move(offsets);
  std::ranges::sort(others_);
}

void ClusterClock::set_ready(bool is_ready) {
  is_ready_ = is_ready;
  if (!is_ready) return;
  for (const auto& then : std::exchange(waiting_, {})) then();
}

}  // namespace redis
