// The result of looking for an order of some items.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/variant.hpp"

namespace check {

struct Ordered {};
struct Unorderable {
  std::uint32_t item;  // the earliest return that no configuration survives
  // If it is known, a set of items that have no order, whatever the others returned. It includes `item`.
  std::vector<std::uint32_t> core = {};
  std::string reason = {};  // a sentence about `core` that names `item` first, if the model has one
};
struct GaveUp {
  std::string reason = {};  // empty if the budget has run out
};
using Found = base::Variant<Ordered, Unorderable, GaveUp>;

}  // namespace check
