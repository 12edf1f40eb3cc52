#include "sim/scenario/drawn_clock.hpp"

namespace sim {

DrawnClock draw_clock(const Scenario& scenario, Place place, const Distribution& drift_ppm,
                      RandomStream& random) {
  const auto own = scenario.own_clocks.find(place);
  auto offset_ns = scenario.clock_offset_ns;
  auto ppm = drift_ppm;
  if (own != scenario.own_clocks.end()) {
    if (own->second.offset_ns) offset_ns = own->second.offset_ns;
    ppm = own->second.drift_ppm.value_or(ppm);
  }
  // Monotonic clocks have different origins even if the wall clocks agree.
  const Duration drawn(offset_ns.value_or(Distribution::uniform(0, 1'000'000'000'000)).sample(random));
  return {std::chrono::abs(drawn), ppm.sample(random), offset_ns ? drawn : Duration(0)};
}

}  // namespace sim
