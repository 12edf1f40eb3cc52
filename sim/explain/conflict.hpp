// Finds the operations that cannot all have happened as the clients saw them.
#pragma once

#include <optional>
#include <string>

#include "sim/check/linearizability.hpp"
#include "sim/engine/violation.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// `history` is the RunResult::history of a run that violates `linearizable`. Returns nullopt if no reply
// shows the violation, or if the whole history does not: after a forced recovery only a prefix is checked.
std::optional<check::NotLinearizable> conflict_of(const Checks& checks, const std::string& history,
                                                  const Violation& violation);

}  // namespace sim
