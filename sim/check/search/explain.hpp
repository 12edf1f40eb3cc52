// Builds a small counterexample from the operations on a key that have no valid order.
#pragma once

#include <span>
#include <string>

#include "sim/check/search/judge.hpp"

namespace check {

// Requires that no order was found. The verdict is Undecided if the search gave up. The counterexample is
// larger than it could be if the budget ends first.
Verdict explain(const std::string& key, std::span<const Item> items, const Judged& judged, Model model,
                const Budget& budget);

}  // namespace check
