// Reads that were allowed to be old.
#pragma once

#include <optional>
#include <string>

#include "sim/check/history/history.hpp"

namespace check {

// Each must show how its name looked at one moment before it was answered. Reads at different servers may go
// back in time. Nothing: they do; otherwise one sentence about the first that does not.
std::optional<std::string> judge_stale_reads(const History& recorded, const History& reads);

}  // namespace check
