// Chooses the periods that a call of `lockctl once --every` requests.
#pragma once

#include <optional>
#include <vector>

#include "core/schedule/schedule.hpp"

namespace client {

struct WantedPeriods {
  std::vector<lock::Period> periods;  // the missed ones, oldest first, followed by the current one
  bool ignores_last = false;          // The last period that has run is in the future.
};
// `last` is the newest period that has run, and `last_ran_here` says whether this machine ran it. Missed
// periods are wanted only with `catch_up`.
WantedPeriods wanted_periods(const Schedule& schedule, WallSeconds now,
                             const std::optional<lock::Period>& last, bool catch_up,
                             bool last_ran_here = false);

// Returns how long the outcome is kept: beyond the next period, so that `lockctl status` can show it.
lock::Millis keep_of(const Schedule& schedule, const lock::Period& period);

// Returns whether a granted run is skipped, because its period ended while the caller waited.
bool is_skipped(const Schedule& schedule, WallSeconds now, const lock::Period& period, bool catch_up);

}  // namespace client
