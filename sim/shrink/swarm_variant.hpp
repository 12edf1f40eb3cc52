// Writes down the variant of a scenario that one seed of a swarm runs.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>

#include "sim/scenario/scenario.hpp"

namespace sim {

// `doc` is the text of `scenario`. The steps, rates and clocks that the seed leaves out are removed, and its
// tuning is written out. `require` is kept.
void write_swarm_variant(nlohmann::ordered_json& doc, const Scenario& scenario, std::uint64_t seed);

}  // namespace sim
