// `--trace`: one run as a picture for ui.perfetto.dev.
#pragma once

#include <cstdint>
#include <vector>

#include "cli/raftsim/output_file.hpp"
#include "sim/campaign/results.hpp"

namespace raftsim {

// The first seed that failed, or else the first that was run, into `file`. Answers what was drawn, in a line.
// Without a seed that has run the picture is empty.
base::Result<std::string> draw_one(OutputFile& file, const std::vector<sim::Results>& all);

}  // namespace raftsim
