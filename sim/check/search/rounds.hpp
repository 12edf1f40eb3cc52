// Checks the independent parts of a history: its keys, or its groups of transactions.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "sim/check/search/judge.hpp"

namespace check {

struct PartResult {
  std::size_t part;
  Judged judged;
  // Of a violation: the other parts for which no order has been found, and the limit of the next round.
  std::vector<std::size_t> open = {};
  std::uint64_t next_limit = 0;
};

using CheckPart = std::function<Judged(std::size_t part, const Budget& budget)>;

// Checks the undecided parts in rounds with growing budgets, so that a hard part cannot hide a violation in
// an easy one. Returns the first violation of the earliest round that has one, or else the first undecided
// part. Returns nullopt if all parts have an order.
std::optional<PartResult> check_in_rounds(std::size_t parts, const Budget& budget,
                                          const CheckPart& check_part);

// Gives the parts that were open at a violation one more round. Returns those that are violations or remain
// undecided.
std::vector<PartResult> check_remaining(const PartResult& violation, const Budget& budget,
                                        const CheckPart& check_part);

}  // namespace check
