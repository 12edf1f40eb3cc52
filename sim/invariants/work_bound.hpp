// Checks that the work of a command follows from what it carries and what it causes, not from the size of the
// state. Work is the number of rows that it iterates over, inserts or erases.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/invariants/moving_rows.hpp"

namespace check {

// Returns the work that this object has done since it was made.
std::uint64_t work_done_by(const lock::Machine& machine);

// Returns a description if the work is above the bound. Level 1 has none.
std::optional<std::string> excessive_work(const Transition& step, std::uint64_t work);

}  // namespace check
