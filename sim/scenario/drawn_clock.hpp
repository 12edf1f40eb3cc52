// Draws the clock of one machine from the scenario's distributions.
#pragma once

#include <cstdint>

#include "sim/scenario/scenario.hpp"

namespace sim {

struct DrawnClock {
  Duration offset;
  std::int64_t drift_ppm;
  Duration wall_offset;
};
// `drift_ppm` applies if the scenario has no clock settings for this machine.
DrawnClock draw_clock(const Scenario& scenario, Place place, const Distribution& drift_ppm,
                      RandomStream& random);

}  // namespace sim
