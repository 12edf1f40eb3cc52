// When a status record with the state `running` must become `lost`, and when it must not.
#pragma once

#include <optional>
#include <string>

#include "sim/invariants/moving_rows.hpp"

namespace check {

// Returns the name of the broken rule and one sentence, or nullopt.
std::optional<std::string> broken_record_rule(const Transition& step);

}  // namespace check
