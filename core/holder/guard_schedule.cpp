#include "core/holder/guard_schedule.hpp"

#include <utility>

namespace holder {

bool GuardSchedule::set_times(const KillTimes& times) {
  if (has_exited_ || (is_terminated_ && times_ && times.kill_at > times_->kill_at)) return false;
  times_ = times;
  return true;
}

void GuardSchedule::on_exit(base::Instant now) {
  const auto grace_ends = now + kill_after_;
  if (!times_ || grace_ends < times_->kill_at) times_ = KillTimes{now, grace_ends};
  has_exited_ = is_terminated_ = true;
}

std::optional<KillStage> GuardSchedule::take_due(base::Instant now) {
  if (!times_) return std::nullopt;
  if (now >= times_->kill_at) return KillStage::kill;
  if (now < times_->term_at || std::exchange(is_terminated_, true)) return std::nullopt;
  return KillStage::term;
}

std::optional<base::Instant> GuardSchedule::next_due() const {
  return times_ && !is_terminated_ ? times_->term_at : kill_at();
}

std::optional<base::Instant> GuardSchedule::kill_at() const {
  return times_ ? std::optional(times_->kill_at) : std::nullopt;
}

}  // namespace holder
