// Finds the first reply after which the operations on a key have no valid order.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "sim/check/search/judge.hpp"

namespace check {

using CheckItems = std::function<Judged(std::span<const Item> items, const Budget& budget)>;

// The history as it was known at one reply: later calls are missing, and open ones have unknown outcomes.
struct Prefix {
  std::vector<Item> items;
  std::vector<const Operation*> originals;  // of each item
  std::uint32_t last = 0;                   // the item with that reply
  // The copies of the open calls, to which items point. A move keeps their addresses.
  std::unique_ptr<std::deque<Operation>> open = std::make_unique<std::deque<Operation>>();
};

struct FirstViolation {
  Prefix prefix;
  Unorderable found;  // within the prefix
  // The history is known to have an order before the last reply of the prefix.
  bool is_first = false;
};

// Returns the shortest prefix that is found to have no order. Requires that `whole` is the result of `check`
// for all items, and a violation. The work is a small multiple of that check's.
FirstViolation first_violation(std::span<const Item> items, const Judged& whole, const CheckItems& check,
                               const Budget& budget);

}  // namespace check
