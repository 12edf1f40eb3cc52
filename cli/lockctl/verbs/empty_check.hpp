// Explains a check of scheduled jobs that has found no job to examine.
#pragma once

#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/api/request.hpp"

namespace lockctl {

// Fails if the caller may see no name with this prefix, and otherwise warns. Returns the exit code.
int report_empty_check(const Global& global, const std::string& prefix, lock::Consistency consistency);

}  // namespace lockctl
