// Finds and reads the scenario files that the user has named.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/varied_settings.hpp"

namespace raftsim {

struct ScenarioFile {
  std::string path;
  base::Result<sim::Scenario> scenario;
};

// A directory stands for the .json files in and below it, except those of hidden directories and of reports.
// Each file is read once for each of the `variants`. Prints every error and warning. A warning about
// variants is printed once; `warned` remembers it for further calls.
std::vector<ScenarioFile> read_scenario_files(const std::vector<std::string>& paths,
                                              const std::vector<sim::VariedSettings>& variants,
                                              std::set<std::string>& warned);
// Reads one file, changed by --vary options of the form PATH=VALUE.
base::Result<sim::Scenario> read_variant(const std::string& file, const std::vector<std::string>& options);
// Returns a message for each name that several of the valid scenarios have.
std::vector<std::string> name_clashes(const std::vector<const sim::Scenario*>& scenarios);

}  // namespace raftsim
