// Why the operations on a key fit no order: as few of them as were found to be enough.
#pragma once

#include <span>
#include <string>

#include "sim/check/search/judge.hpp"

namespace check {

NotLinearizable explain(const std::string& key, std::span<const Item> items, const Unorderable& found,
                        Model model);

}  // namespace check
