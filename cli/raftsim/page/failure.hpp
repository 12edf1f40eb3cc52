// Renders one cause of failures for the HTML report.
#pragma once

#include <string>

#include "sim/explain/examine.hpp"

namespace raftsim {

// The result has no heading, and needs kRunStyle and player_script().
std::string failure_html(const sim::Examined& run);
// Returns the detail lines of a violation, except for those that its headline contains.
std::string remarks_html(const sim::Violation& violation, const std::string& headline);

}  // namespace raftsim
