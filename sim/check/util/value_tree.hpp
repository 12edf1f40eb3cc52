// Represents the values of any number of keys as one number. Equal numbers mean equal values.
//
// The nodes of the tree are immutable and hash-consed, so states share their common parts. An update costs
// one node per level.
#pragma once

#include <cstdint>

#include "sim/check/util/row_set.hpp"

namespace check {

class ValueTree {
 public:
  using Root = std::uint64_t;
  static constexpr Root kEmpty = 0;  // all values are 0

  // All keys must be below `keys`.
  explicit ValueTree(std::uint64_t keys);

  std::uint64_t value(Root root, std::uint64_t key) const;
  Root with(Root root, std::uint64_t key, std::uint64_t value);

  std::uint64_t bytes() const { return nodes_.bytes(); }

 private:
  static constexpr unsigned kBits = 3;
  static constexpr std::size_t kWidth = std::size_t{1} << kBits;

  std::uint64_t with(std::uint64_t node, std::uint64_t key, std::uint64_t value, unsigned shift);

  RowSet nodes_;
  unsigned top_ = 0;  // the shift of a key at the root
};

}  // namespace check
