// A set for dense numbers, such as those that a counter has issued. It stores one bit for each.
#pragma once

#include <cstdint>

#include "core/base/cow_map.hpp"

namespace base {

class NumberSet {
 public:
  bool contains(std::uint64_t number) const {
    const auto word = words_.find(number / kBits);
    return word != words_.end() && (word->second & bit_of(number)) != 0;
  }
  // Returns false if the number was already in the set.
  bool insert(std::uint64_t number) {
    auto word = words_.try_emplace(number / kBits, 0).first;
    if ((word->second & bit_of(number)) != 0) return false;
    words_.edit(word) |= bit_of(number);
    return true;
  }
  // See CowMap::shed.
  bool shed(std::size_t& budget) { return words_.shed(budget); }

 private:
  static constexpr std::uint64_t kBits = 64;
  static std::uint64_t bit_of(std::uint64_t number) { return std::uint64_t(1) << (number % kBits); }

  CowMap<std::uint64_t, std::uint64_t, 128> words_;
};

}  // namespace base
