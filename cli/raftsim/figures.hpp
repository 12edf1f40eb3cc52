// Describes what the clients have experienced, for every output format.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/campaign/results.hpp"
#include "sim/scenario/varied_settings.hpp"

namespace raftsim {

// Returns phrases such as `leases lost 3 (worst: 2 in seed 4)`.
std::vector<std::string> figure_phrases(const sim::FigureTotals& totals);
// Returns the same phrases as a few lines.
std::vector<std::string> figure_lines(const sim::FigureTotals& totals);
// Returns text such as `0 (18 times), 122 (once)`.
std::string exits_text(const std::map<std::string, sim::FigureTotals::Ends>& ends, bool names_seed);
nlohmann::ordered_json json_of_figures(const sim::Figures& figures);
nlohmann::ordered_json json_of_totals(const sim::FigureTotals& totals);
nlohmann::ordered_json json_of_settings(const sim::VariedSettings& settings);
// Returns a table with one row for each variant of a scenario. Requires at least one.
std::string varied_table(const std::vector<const sim::Results*>& variants);

}  // namespace raftsim
