#include "core/holder/periods.hpp"

#include <algorithm>

#include "core/api/limits.hpp"

namespace holder {

WantedPeriods wanted_periods(const client::Schedule& schedule, client::WallSeconds now,
                             const std::optional<lock::Period>& last, bool catch_up) {
  constexpr std::size_t kMissedMax = 100;
  const auto current = schedule.period_at(now);
  WantedPeriods wanted{{}, last && last->begins > current.latest};
  auto& periods = wanted.periods;
  if (last && catch_up && !wanted.ignores_last) {
    for (auto edge = schedule.next(last->begins / 1000); edge && *edge * 1000 < current.begins;
         edge = schedule.next(*edge)) {
      if (periods.size() == kMissedMax) periods.erase(periods.begin());
      periods.push_back(schedule.period_from(*edge, now));
    }
  }
  periods.push_back(current);
  return wanted;
}

lock::Millis keep_of(const lock::Period& period) {
  const lock::Millis twice(2 * (period.ends - period.begins));
  return std::min<lock::Millis>(twice + std::chrono::hours(1), lock::Limits().record_ttl_max);
}

bool is_skipped(const client::Schedule& schedule, client::WallSeconds now, const lock::Period& period,
                bool catch_up) {
  return !catch_up && schedule.period_at(now).begins > period.begins;
}

}  // namespace holder
