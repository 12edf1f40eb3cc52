// Shows in the HTML report what the clients of each scenario have experienced, and draws one passing run.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "sim/campaign/results.hpp"

namespace raftsim {

// Returns the text of the scenario file, with which the simulator can repeat a run, or why it cannot.
base::Result<std::string> unchanged_text(const sim::Scenario& scenario);
// Returns the paragraph that stands in for the picture of a run.
std::string no_picture_html(const std::string& reason);

// Returns a <section>. Runs one seed again for each of the first few scenarios without a failure.
std::string sample_runs_html(const std::vector<sim::Results>& all, unsigned jobs);

}  // namespace raftsim
