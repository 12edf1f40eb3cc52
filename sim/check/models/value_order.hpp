// Registers whose values are written once each: there the values tell the order (Gibbons and Korach 1997).
//
// Whoever swaps a for b puts b right behind a, so that values follow one another in blocks, and each block is
// in the register for one stretch of time. It can't be ordered where somebody finds a value too early or too
// late within its block, or where two blocks would have to be there at once. Costs a sort.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "core/base/variant.hpp"

namespace check {

struct Access {
  enum class What : std::uint8_t {
    read,    // found `from`
    write,   // left `to` behind
    swap,    // found `from` and left `to`, which is another
    refuse,  // did not find `from`
  };
  What what;
  std::uint32_t from;
  std::uint32_t to;
  std::int64_t call;
  std::int64_t ret;  // kNever: it may have happened, or not
};

// Accesses that fit no order, whatever else happened: the first of them contradicts the others.
struct Clash {
  std::vector<std::uint32_t> accesses;
};
struct InOrder {};
// A value is written twice, or a refusal allows of no quick answer.
struct CantTell {};
using ValueOrder = base::Variant<InOrder, Clash, CantTell>;

// Value 0 is there at first; all are below `values`. `in_turn`: each value is known to stand right behind the
// one below it.
ValueOrder order_values(std::span<const Access> accesses, std::uint32_t values, bool in_turn = false);

}  // namespace check
