// Finds the most common violation of a register or a string without a search, even if values repeat.
#pragma once

#include <optional>
#include <span>

#include "sim/check/history/timeline.hpp"
#include "sim/check/models/found.hpp"

namespace check {

// Looks for a read or swap that found a value which no operation can have written since an earlier operation
// left another value. Returns nullopt if there is none, which proves nothing. The cost is O(n log n).
std::optional<Unorderable> find_stale_read(std::span<const Item> items, const Value& initial);

// The same for strings: looks for a get that lacks the effect of an earlier operation, although no put can
// have come between them.
std::optional<Unorderable> find_stale_get(std::span<const Item> items);

}  // namespace check
