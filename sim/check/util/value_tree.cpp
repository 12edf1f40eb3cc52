#include "sim/check/util/value_tree.hpp"

#include <algorithm>
#include <array>

namespace check {

// Node 0 holds only zeros and serves every level.
ValueTree::ValueTree(std::uint64_t keys) : nodes_(kWidth) {
  while (keys > kWidth) keys = (keys + kWidth - 1) >> kBits, top_ += kBits;
  nodes_.insert(std::array<std::uint64_t, kWidth>{});
}

std::uint64_t ValueTree::value(Root root, std::uint64_t key) const {
  auto at = root;
  for (auto shift = top_;; shift -= kBits) {
    at = nodes_.row(static_cast<std::uint32_t>(at))[(key >> shift) % kWidth];
    if (shift == 0) return at;
  }
}

ValueTree::Root ValueTree::with(Root root, std::uint64_t key, std::uint64_t value) {
  return with(root, key, value, top_);
}

std::uint64_t ValueTree::with(std::uint64_t node, std::uint64_t key, std::uint64_t value, unsigned shift) {
  std::array<std::uint64_t, kWidth> changed;
  std::ranges::copy(nodes_.row(static_cast<std::uint32_t>(node)), changed.begin());
  auto& place = changed[(key >> shift) % kWidth];
  place = shift == 0 ? value : with(place, key, value, shift - kBits);
  return nodes_.insert(changed).first;
}

}  // namespace check
