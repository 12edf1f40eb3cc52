// Serialises the state of each server over time for the report's script.
#pragma once

#include <string>

#include "cli/raftsim/page/time_axis.hpp"
#include "sim/explain/examine.hpp"

namespace raftsim {

// Returns JSON that is safe inside a <script>. page/script.hpp describes the fields.
std::string state_data(const sim::Examined& run, const TimeAxis& axis);

}  // namespace raftsim
