// Writes a time in the form that named_period() reads.
#pragma once

#include <string>

#include "core/schedule/zone.hpp"

namespace client {

// Returns a time such as 2026-12-20T03:15:00+01:00.
std::string iso_time(WallSeconds time, const Zone& zone);

}  // namespace client
