// The player of the HTML report, which steps through the states and messages of a run.
#pragma once

#include <string>

#include "sim/explain/examine.hpp"

namespace raftsim {

// Returns whether the player covers that time.
bool is_recorded(const sim::RunRecord& record, sim::Time at);
// Returns the markup and the data of one player. It starts at `start`.
std::string player_html(const sim::Overview& run, sim::Time start);
// Returns the script that runs all players of a page. Each needs an enclosing element of the class "run".
const char* player_script();

}  // namespace raftsim
