// Describes what the clients have experienced, for every output format.
#pragma once

#include <string>
#include <vector>

#include "sim/campaign/results.hpp"

namespace raftsim {

// Returns phrases such as `leases lost 3 (worst: 2 in seed 4)`.
std::vector<std::string> figure_phrases(const sim::FigureTotals& totals);
// Returns a table with one row for each value of the varied setting `path`.
std::string varied_table(const std::string& path, const std::vector<sim::Results>& all);

}  // namespace raftsim
