// Draws a whole run to scale: its faults, the roles of each server, the holds and commands of each client,
// and the latency of the calls.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/explain/examine.hpp"

namespace raftsim {

// Returns HTML. If there is a `failure`, a band marks its time. The `involved` clients get lanes before
// others.
std::string overview_html(const sim::Overview& run, const std::optional<sim::TimeRange>& failure,
                          const std::vector<sim::Place>& involved);

}  // namespace raftsim
