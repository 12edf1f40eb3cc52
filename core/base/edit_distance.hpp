// Measures the distance between two words, for "did you mean" suggestions.
#pragma once

#include <cstddef>
#include <string_view>

namespace base {

// Returns the fewest edits that turn `a` into `b`. An edit inserts, deletes or replaces a byte, or swaps two
// adjacent bytes that are not edited again (optimal string alignment). Time and memory are O(|a| · |b|).
std::size_t edit_distance(std::string_view a, std::string_view b);

}  // namespace base
