// Builds a small counterexample from the operations on a key that have no valid order.
#pragma once

#include <span>
#include <string>

#include "sim/check/search/judge.hpp"

namespace check {

NotLinearizable explain(const std::string& key, std::span<const Item> items, const Unorderable& found,
                        Model model);

}  // namespace check
