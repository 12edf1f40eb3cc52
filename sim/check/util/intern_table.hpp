// Gives equal values one number, so that a state of the search stays a few words.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

namespace check {

// The default value has the number 0.
template <class T>
class InternTable {
 public:
  InternTable() { number({}); }
  std::uint64_t number(const T& value) {
    const auto [at, fresh] = numbers_.try_emplace(value, all_.size());
    if (fresh) all_.push_back(&at->first);
    return at->second;
  }
  const T& at(std::uint64_t number) const { return *all_[number]; }

 private:
  std::map<T, std::uint64_t> numbers_;
  std::vector<const T*> all_;
};

}  // namespace check
