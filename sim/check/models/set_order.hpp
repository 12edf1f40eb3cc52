// Checks a set that only grows.
//
// Each read must contain all smaller reads. That determines the order of the reads, and between which two of
// them each element was added. It remains to compare that order with real time, so no search is needed.
#pragma once

#include <span>

#include "sim/check/history/timeline.hpp"
#include "sim/check/models/found.hpp"

namespace check {

bool fits_set(const Operation& operation);
Found order_set(std::span<const Item> items);

}  // namespace check
