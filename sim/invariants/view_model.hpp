// Checks the whole status of a name, as `lockctl status`, listings and the ports show it, against its rows.
#pragma once

#include <optional>
#include <string>

#include "sim/invariants/moving_rows.hpp"

namespace check {

// Checks the names that the command refers to or changes. Returns one sentence if a status is wrong. The
// views are compared with ==, so a new field of a view needs a line in the model.
std::optional<std::string> wrong_view(const Transition& step);

}  // namespace check
