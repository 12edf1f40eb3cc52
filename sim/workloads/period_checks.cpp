#include "sim/workloads/period_checks.hpp"

#include <utility>

#include "core/api/limits.hpp"

namespace sim {

PeriodChecks::PeriodChecks(const holder::Once& job, client::WallSeconds now,
                           const std::optional<lock::NameView>& status)
    : schedule_(job.schedule.value()), current_(schedule_.period_at(now).ends), due_(current_) {
  std::optional<lock::Period> last;
  if (status && status->record && status->record->once) last = status->record->once->period;
  if (!last && status && status->job) last = status->job->period;
  if (!job.catch_up || !last) return;
  if (last->schedule != schedule_.text()) due_.reset();
  for (std::size_t missed = 0; due_ && missed < lock::kMissedPeriodsMax; ++missed) {
    const auto earlier = schedule_.last(*due_ / 1000 - 1) * 1000;
    if (earlier <= last->ends) break;
    due_ = earlier;
  }
}

bool PeriodChecks::on_request(const lock::Once& request) {
  const bool was_claimed = std::exchange(is_claimed_, request.claim.has_value());
  const auto previous = std::exchange(requested_, request.period.value().ends);
  must_continue_ = false;
  if (is_claimed_) return requested_ == current_;
  if (was_claimed) return requested_ == due_.value_or(requested_);
  // A request is repeated if the job spells its schedule differently.
  return requested_ <= current_ &&
         (requested_ == previous || requested_ == schedule_.next(previous / 1000) * 1000);
}

void PeriodChecks::on_result(const std::optional<lock::PeriodSpan>& chosen) {
  must_continue_ = (chosen ? chosen->ends : requested_) < current_;
}

}  // namespace sim
