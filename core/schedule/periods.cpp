#include "core/schedule/periods.hpp"

#include <algorithm>

#include "core/api/limits.hpp"

namespace client {
namespace {

// When a clock change skips several scheduled times, each machine's cron makes up for them one after the
// other, ten seconds apart. Clocks cannot tell these calls apart. So the machine that has run one of them
// also runs the next, as a period that begins a second later, and the other machines get its results.
void count_repeated_call(const Schedule& schedule, WallSeconds now, const lock::Period& last,
                         lock::Period& current) {
  constexpr WallSeconds kCatchUpMax = 30 * 60;
  const auto edge = current.begins / 1000;
  if (last.begins < current.begins || now > edge + kCatchUpMax) return;
  if (last.begins / 1000 + 1 < edge + schedule.calls_at(edge))
    current.begins = std::min(last.begins + 1000, current.ends - 1000);
}

}  // namespace

WantedPeriods wanted_periods(const Schedule& schedule, WallSeconds now,
                             const std::optional<lock::Period>& last, bool catch_up, bool last_ran_here) {
  constexpr std::size_t kMissedMax = 100;
  const auto current = schedule.period_at(now);
  WantedPeriods wanted{{current}, last && last->begins > current.latest};
  if (!last || wanted.ignores_last) return wanted;
  auto& periods = wanted.periods;
  if (last_ran_here) count_repeated_call(schedule, now, *last, periods.front());
  for (auto edge = current.begins / 1000; catch_up && periods.size() <= kMissedMax;) {
    edge = schedule.last(edge - 1);
    if (edge * 1000 <= last->begins) break;
    periods.push_back(schedule.period_from(edge, now));
  }
  std::ranges::reverse(periods);
  return wanted;
}

// Below level 3, all callers of a period must request the same time. So this uses the end that 0.2.0 computes
// before a clock change, unless the outcome would then expire during its period.
lock::Millis keep_of(const Schedule& schedule, const lock::Period& period) {
  const auto keep_for = [&](std::int64_t ends) {
    return lock::Millis(2 * (ends - period.begins)) + std::chrono::hours(1);
  };
  auto keep = keep_for(schedule.legacy_next(period.begins / 1000) * 1000);
  if (keep < lock::Millis(period.ends - period.begins)) keep = keep_for(period.ends);
  return std::min<lock::Millis>(keep, lock::Limits().record_ttl_max);
}

bool is_skipped(const Schedule& schedule, WallSeconds now, const lock::Period& period, bool catch_up) {
  return !catch_up && schedule.period_at(now).begins > period.begins;
}

}  // namespace client
