// Chooses when a real run starts, so that lockctl's periods begin when they do in the scenario. A process
// without privileges cannot set its wall clock, but it can have another time zone.
#pragma once

#include <optional>
#include <string>

#include "core/schedule/zone.hpp"
#include "sim/scenario/scenario.hpp"

namespace real {

struct WallAlignment {
  std::optional<client::WallSeconds> start;  // in real time; nullopt if any moment will do
  client::WallSeconds shift = 0;             // from the scenario's time to real time
  std::string zone;                          // the value of TZ
};

// Returns a start that is after `now` by at most a minute, or nullopt if none gives the scenario's periods.
std::optional<WallAlignment> align_wall_clock(const sim::Scenario& scenario, client::WallSeconds now);

}  // namespace real
