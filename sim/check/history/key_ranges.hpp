// Replaces the `range` steps of transactions by reads of single keys, which the model understands.
#pragma once

#include <optional>

#include "sim/check/history/history.hpp"

namespace check {

// For both functions, every operation must be a Txn.
bool has_ranges(const History& transactions);
// A range becomes a read of nil for each key in it that the history stores anywhere and that no earlier step
// of the transaction names. Returns nullopt if that would add more than 5,000,000 steps.
std::optional<History> expand_ranges(const History& transactions);

}  // namespace check
