// Why transactions fit no order: as few of them as were found to be enough.
#pragma once

#include <optional>
#include <span>

#include "sim/check/search/judge.hpp"

namespace check {

// What fits no order on some key by itself, whatever happened to the others; nothing: no such key was found.
std::optional<Unorderable> clash_on_one_key(std::span<const Item> transactions);

// Requires that there is no order of them.
Unorderable clash_on_several_keys(std::span<const Item> transactions);

}  // namespace check
