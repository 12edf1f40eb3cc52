// Where results go beside the terminal.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/base/result.hpp"
#include "sim/campaign/results.hpp"

namespace raftsim {

// Files; empty: none.
struct Outlets {
  std::string report = {};  // a folder: index.html and summary.md in it
  std::string junit = {};
  std::string markdown = {};
  unsigned jobs = 0;    // processes that examine failures; 0: one a processor
  bool github = false;  // annotations, and the summary into $GITHUB_STEP_SUMMARY where that is set
  bool aside = false;   // annotations to standard error: standard output is JSON's
  bool verbose = false;
  bool is_of_check = false;  // `check` writes no summary, and its files are private, as histories are.
};

// Requires prepare().
base::Status publish(const Outlets& outlets, const std::vector<sim::Results>& all);

using OutputTexts = std::vector<std::pair<std::string, std::string>>;  // paths and their contents
// Tries every file, and returns the first error.
base::Status write_files(const Outlets& outlets, const OutputTexts& files);
// Does nothing without --github.
base::Status tell_github(const Outlets& outlets, const std::string& annotations, const std::string& summary);

}  // namespace raftsim
