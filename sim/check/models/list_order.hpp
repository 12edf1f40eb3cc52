// Checks transactions on lists for strict serializability (Kingsbury and Alvaro 2020).
//
// No element is appended to a list twice, so the longest read of a list shows the order of its appends. With
// the other reads and real time, that gives a graph of transactions that must precede each other. A serial
// order exists if and only if the graph has no cycle, so no search is needed.
#pragma once

#include <span>

#include "sim/check/history/timeline.hpp"
#include "sim/check/models/found.hpp"

namespace check {

bool fits_lists(const Operation& operation);
// Gives up if an element is appended to a list twice.
Found order_lists(std::span<const Item> items);

}  // namespace check
