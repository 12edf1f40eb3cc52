// Shows in the HTML report what the clients of each scenario have experienced, and draws one passing run.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/campaign/results.hpp"

namespace raftsim {

// Returns the text of the scenario file, or nullopt if it is gone or has changed since the run.
std::optional<std::string> unchanged_text(const sim::Scenario& scenario);

// Returns a <section>. Runs one seed again for each of the first few scenarios without a failure.
std::string sample_runs_html(const std::vector<sim::Results>& all, unsigned jobs);

}  // namespace raftsim
