// Checks a register in which each value is written once, so that the values determine the order (Gibbons and
// Korach 1997).
//
// A swap of a for b places b directly after a. Values therefore form chains, called blocks, and each block
// occupies the register for one interval. There is no valid order if a value is read too early or too late
// within its block, or if two blocks would have to overlap. The cost is one sort.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "core/base/variant.hpp"

namespace check {

struct Access {
  enum class What : std::uint8_t {
    read,    // read `from`
    write,   // wrote `to`
    swap,    // read `from` and wrote a different value `to`
    refuse,  // found a value other than `from`
  };
  What what;
  std::uint32_t from;
  std::uint32_t to;
  std::int64_t call;
  std::int64_t ret;  // kNever if the outcome is unknown
};

// Accesses that have no valid order, whatever else happened. The first contradicts the others.
struct Clash {
  std::vector<std::uint32_t> accesses;
};
struct InOrder {};
// A value is written twice, or a refusal cannot be decided quickly.
struct Inconclusive {};
using ValueOrder = base::Variant<InOrder, Clash, Inconclusive>;

// Value 0 is the initial value, and all values are below `values`. `consecutive` means that each value is
// known to follow the next lower one directly.
ValueOrder order_values(std::span<const Access> accesses, std::uint32_t values, bool consecutive = false);

}  // namespace check
