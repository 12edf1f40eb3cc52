// This machine's wall clock and time zone.
#pragma once

#include <string>

#include "core/base/result.hpp"
#include "core/schedule/schedule.hpp"

namespace lockctl {

// Returns milliseconds since 1970.
std::int64_t wall_millis();
// An empty name means the machine's zone, which is the one that date(1) uses.
base::Result<client::Zone> find_zone(const std::string& name);
// Returns TZ if it is neither a zone file nor a rule, so that date(1) uses UTC. Otherwise returns "".
std::string unknown_zone_setting();
// Returns a time such as 2026-12-20T03:15:00+01:00.
std::string iso_time(client::WallSeconds time, const client::Zone& zone);

}  // namespace lockctl
