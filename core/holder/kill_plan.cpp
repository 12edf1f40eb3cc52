#include "core/holder/kill_plan.hpp"

#include <algorithm>

#include "core/base/duration.hpp"

namespace holder {

using namespace std::chrono_literals;

KillTimes KillPlan::at(base::Instant deadline) const {
  return {deadline - kill_after - margin, deadline - margin};
}

base::Result<KillPlan> kill_plan(base::Duration ttl, std::optional<base::Duration> kill_after,
                                 std::optional<base::Duration> max_hold) {
  const bool by_hold = max_hold && *max_hold < ttl;
  const auto shortest = by_hold ? *max_hold : ttl;
  const base::Duration wanted = kill_after.value_or(std::min<base::Duration>(5s, shortest / 3));
  if (wanted >= shortest / 2) {
    return base::Error{"-k " + base::format_duration(wanted) + " is at least half of the " +
                       (by_hold ? "hold limit (--max-hold " : "lease (-t ") +
                       base::format_duration(shortest) +
                       "), so the command would be stopped too early; use less than " +
                       base::format_duration(shortest / 2)};
  }
  const auto least = std::min<base::Duration>(250ms, shortest / 10);
  return KillPlan{wanted, std::max(shortest / 50, least)};
}

}  // namespace holder
