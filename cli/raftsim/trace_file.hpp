// `--trace`: writes one run as a trace for ui.perfetto.dev.
#pragma once

#include <cstdint>
#include <vector>

#include "cli/raftsim/output_file.hpp"
#include "sim/campaign/results.hpp"

namespace raftsim {

// Traces the first failed seed, or else the first seed that ran, into `file`. Returns one line that names it.
// If no seed has run, the trace is empty.
base::Result<std::string> draw_one(OutputFile& file, const std::vector<sim::Results>& all);

}  // namespace raftsim
