// What one command, or the passage of time, may do to sessions, holds and waiting requests.
#pragma once

#include <optional>
#include <string>

#include "sim/invariants/moving_rows.hpp"

namespace check {

// Returns the name of the broken rule and one sentence, or nullopt. Level 1 has other rules and is not
// judged.
std::optional<std::string> broken_hold_rule(const Transition& step);

}  // namespace check
