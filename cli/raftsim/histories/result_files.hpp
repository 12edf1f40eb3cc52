// Writes the results of `raftsim check` as an HTML report and as JUnit XML.
#pragma once

#include "cli/raftsim/histories/checked_files.hpp"
#include "cli/raftsim/publish.hpp"

namespace raftsim {

base::Status write_result_files(const Outlets& outlets, const std::vector<CheckedFile>& files);

}  // namespace raftsim
