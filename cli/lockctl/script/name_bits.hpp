// A Bloom filter of the names of a hold, which is short enough for the name of a socket or a file.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/bytes.hpp"

namespace lockctl {

inline std::uint64_t bits_of_names(const std::vector<std::string>& names) {
  std::uint64_t bits = 0;
  for (const auto& name : names) {
    for (int shift = 0; shift < 30; shift += 6)
      bits |= std::uint64_t{1} << (base::crc32c(name) >> shift) % 64;
  }
  return bits;
}

// Returns true for each name of the filter, and rarely for another.
inline bool may_have_name(std::uint64_t bits, const std::string& name) {
  return (bits_of_names({name}) & ~bits) == 0;
}

}  // namespace lockctl
