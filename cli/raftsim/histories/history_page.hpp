// The HTML report of `raftsim check`.
#pragma once

#include <string>
#include <vector>

#include "cli/raftsim/histories/checked_files.hpp"

namespace raftsim {

// Returns a page that needs no other file.
std::string history_page(const std::vector<CheckedFile>& files);

}  // namespace raftsim
