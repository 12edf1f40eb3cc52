#include "core/raft/log_clock.hpp"

#include <algorithm>

namespace raft {

void LogClock::observe(Instant now, bool rests) {
  const Duration passed = now - seen_;
  const Duration step_max = rests ? Duration::max() : step_max_;
  if (passed > Duration::zero()) elapsed_ += passed < step_max ? passed : step_max;
  if (now > seen_) seen_ = now;
}

void LogClockFloor::learn(Term leader, std::optional<LogTime> reading, Term last_in_log) {
  if (!reading || leader != last_in_log) return;
  time_ = behind(leader, *reading);
  term_ = leader;
}

LogTime LogClockFloor::behind(Term last_in_log, LogTime last_stamp) const {
  return term_ == last_in_log ? std::max(time_, last_stamp) : last_stamp;
}

void LogClockFloor::set_quiescent(Instant now, Position last, std::optional<LogTime> reading) {
  quiescence_ = reading ? std::optional(Quiescence{now, last, *reading}) : std::nullopt;
}

// This clock may be as fast as permitted, and the leader's as slow.
LogTime LogClockFloor::after_quiescence(Instant now, Position last, std::uint32_t drift_ppm) const {
  if (!quiescence_ || quiescence_->last != last) return {};
  const auto passed = now - quiescence_->since;
  const Duration margin((passed.count() / 1'000'000 + 1) * 2 * drift_ppm);
  const auto certain = std::max(passed - margin, Duration::zero());
  return quiescence_->time + std::chrono::floor<std::chrono::milliseconds>(certain);
}

void LogClockBound::learn(Instant now, LogTime time, Instant since, Term term) {
  const Reading reading{time, since, term};
  if (!lowest_ || term > lowest_->term || at(now, reading) <= at(now, *lowest_)) lowest_ = reading;
}

std::optional<LogTime> LogClockBound::at(Instant now) const {
  return lowest_ ? std::optional(at(now, *lowest_)) : std::nullopt;
}

// While this clock shows one second, one that is as fast as it may be shows (1 + d) / (1 - d) where this one
// is as slow as it may be. The reading was cut to milliseconds.
LogTime LogClockBound::at(Instant now, const Reading& reading) const {
  constexpr std::int64_t kMillion = 1'000'000;
  const auto passed = std::max(now - reading.since, Duration::zero());
  const std::int64_t slowest = kMillion - drift_ppm_;
  const auto faster_ppm = (2 * kMillion * drift_ppm_ + slowest - 1) / slowest;
  const Duration margin((passed.count() / kMillion + 1) * faster_ppm);
  return reading.time + std::chrono::ceil<std::chrono::milliseconds>(passed + margin);
}

}  // namespace raft
