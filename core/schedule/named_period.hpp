// Finds the period that an operator names by a date or a time.
#pragma once

#include <string>

#include "core/schedule/schedule.hpp"

namespace client {

struct NamedPeriod {
  WallSeconds begins = 0;
  bool begins_then = false;  // Otherwise the period only contains the date or the time.
};

// Returns the scheduled time of a period. `text` is YYYY-MM-DD[(T| )HH:MM[:SS][Z|±HH:MM]], by default in the
// schedule's zone. A time names the period that contains it. A date names the period that begins on that day,
// or else the one that contains the day.
base::Result<NamedPeriod> named_period(const Schedule& schedule, const std::string& text);

}  // namespace client
