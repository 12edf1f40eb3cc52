// The values of any number of keys as one number: where the numbers are equal, all values are.
//
// A tree of nodes that are never written again and stand there once each, so that a state shares with others
// what it has in common with them: a change costs a node a level, however many keys there are.
#pragma once

#include <cstdint>

#include "sim/check/util/row_set.hpp"

namespace check {

class ValueTree {
 public:
  using Root = std::uint64_t;
  static constexpr Root kEmpty = 0;  // all values are 0

  // For keys below this.
  explicit ValueTree(std::uint64_t keys);

  std::uint64_t value(Root root, std::uint64_t key) const;
  Root with(Root root, std::uint64_t key, std::uint64_t value);

  std::uint64_t bytes() const { return nodes_.bytes(); }

 private:
  static constexpr unsigned kBits = 3;
  static constexpr std::size_t kWidth = std::size_t{1} << kBits;

  std::uint64_t with(std::uint64_t node, std::uint64_t key, std::uint64_t value, unsigned shift);

  RowSet nodes_;
  unsigned top_ = 0;  // by how much a key is shifted at the root
};

}  // namespace check
