// Explains a violation of a mutex by counting its holders.
#pragma once

#include <optional>
#include <span>

#include "sim/check/history/model.hpp"
#include "sim/check/history/timeline.hpp"
#include "sim/check/models/found.hpp"

namespace check {

// Finds the first moment at which there are certainly too many holders, a release had no hold, or a token
// did not increase.
// The core has only the operations that are involved at that moment. Requires that no item is weakened.
std::optional<Unorderable> find_wrong_holders(std::span<const Item> items, Model model);

}  // namespace check
