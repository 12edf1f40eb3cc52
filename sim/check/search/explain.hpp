// Builds a small counterexample from the operations on a key that have no valid order.
#pragma once

#include <span>
#include <string>

#include "sim/check/search/first_violation.hpp"

namespace check {

// Requires that `check` has found no order. The verdict is Undecided if it gave up. Otherwise the sentence
// begins with the first reply after which no order exists. If the budget ends first, it may name a later
// reply, and the counterexample is larger than it could be.
Verdict explain(const std::string& key, std::span<const Item> items, const Judged& judged,
                const CheckItems& check, Model model, const Budget& budget);

}  // namespace check
