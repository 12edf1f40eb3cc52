// Draws a whole run to scale: its faults, its leaders, the holds of each client, and the latency of the
// calls.
#pragma once

#include <optional>
#include <string>

#include "sim/explain/examine.hpp"

namespace raftsim {

// Returns HTML. If there is a `failure`, a line marks its time.
std::string overview_html(const sim::Overview& run, std::optional<sim::Time> failure = {});

}  // namespace raftsim
