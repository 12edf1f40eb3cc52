// Finds a small set of transactions that have no valid order.
#pragma once

#include <optional>
#include <span>

#include "sim/check/search/judge.hpp"

namespace check {

// Returns transactions that have no valid order on a single key, or nullopt if no such key is found.
std::optional<Unorderable> clash_on_one_key(std::span<const Item> transactions, Model model,
                                            const Budget& budget);

// Requires that the transactions have no valid order.
Unorderable clash_on_several_keys(std::span<const Item> transactions, Model model, const Budget& budget);

}  // namespace check
