// The text of `lockctl jobs NAME`.
#pragma once

#include <cstdint>
#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/api/request.hpp"

namespace lockctl {

// Returns the job's state, a table of its runs and missed periods, and the command that runs a period again.
// Requires `view.job`.
std::string job_history_text(const Global& global, const lock::NameView& view, std::int64_t now);

}  // namespace lockctl
