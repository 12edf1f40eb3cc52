// Assigns consecutive numbers to ids, such as clients and tokens, in order of first appearance.
#pragma once

#include <cstdint>

#include "sim/check/util/large_array.hpp"

namespace check {

class NumberTable {
 public:
  static constexpr std::uint32_t none = ~std::uint32_t{0};

  std::uint32_t add(std::uint64_t id) {
    if ((ids_.size() + 1) * 2 > slots_.size()) grow();
    auto& slot = slots_[find_slot(id)];
    if (slot == none) {
      slot = static_cast<std::uint32_t>(ids_.size());
      ids_.push_back(id);
    }
    return slot;
  }
  std::uint32_t find(std::uint64_t id) const { return slots_.empty() ? none : slots_[find_slot(id)]; }
  std::uint32_t size() const { return static_cast<std::uint32_t>(ids_.size()); }

 private:
  std::size_t find_slot(std::uint64_t id) const {
    auto at = (id * 0x9E3779B97F4A7C15u >> 20) & (slots_.size() - 1);
    while (slots_[at] != none && ids_[slots_[at]] != id) at = (at + 1) & (slots_.size() - 1);
    return at;
  }
  void grow() {
    slots_.assign(slots_.empty() ? 64 : slots_.size() * 2, none);
    for (std::uint32_t i = 0; i < ids_.size(); ++i) slots_[find_slot(ids_[i])] = i;
  }

  LargeArray<std::uint64_t> ids_;
  LargeArray<std::uint32_t> slots_;
};

}  // namespace check
