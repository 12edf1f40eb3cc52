// Checks the independent parts of a history: its keys, or its groups of transactions.
#pragma once

#include <functional>
#include <optional>

#include "sim/check/search/judge.hpp"

namespace check {

struct PartResult {
  std::size_t part;
  Judged judged;
};

using CheckPart = std::function<Judged(std::size_t part, const Budget& budget)>;

// Checks the undecided parts in rounds with growing budgets, so that a hard part cannot hide a violation in
// an easy one. Returns the first violation of the earliest round that has one, or else the first undecided
// part. Returns nullopt if all parts have an order.
std::optional<PartResult> check_in_rounds(std::size_t parts, const Budget& budget,
                                          const CheckPart& check_part);

}  // namespace check
