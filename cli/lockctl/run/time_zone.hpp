// The time zones that this machine knows.
#pragma once

#include <string>

#include "core/base/result.hpp"
#include "core/schedule/schedule.hpp"

namespace lockctl {

// An empty name means the machine's zone. That is UTC unless TZ or /etc/localtime names a zone file.
base::Result<client::Zone> find_zone(std::string name);
// Returns a time such as 2026-12-20T03:15:00+01:00.
std::string iso_time(client::WallSeconds time, const client::Zone& zone);

}  // namespace lockctl
