#include "core/holder/election.hpp"

#include <algorithm>
#include <utility>

namespace holder {

RunEnd run_end_of(const Acquired& acquired) {
  return acquired.may_succeed_later() ? RunEnd::not_reached : RunEnd::over;
}

RunEnd run_end_of(const CommandOutcome& outcome, Release release) {
  if (outcome.kind == CommandOutcome::Kind::not_started) return RunEnd::over;
  return outcome.is_lock_lost() || release == Release::not_held ? RunEnd::lost : RunEnd::over;
}

std::optional<Duration> Election::pause_after(RunEnd end, Duration took) {
  if (is_stopped_ || end == RunEnd::over || (end == RunEnd::not_reached && has_timeout_)) return std::nullopt;
  // A lock that is lost right after the grant may keep failing, so only a longer attempt ends the back-off.
  if (end == RunEnd::lost && took >= kPauseMax) {
    pause_ = kPauseMin;
    return Duration(0);
  }
  return std::exchange(pause_, std::min(2 * pause_, kPauseMax));
}

}  // namespace holder
