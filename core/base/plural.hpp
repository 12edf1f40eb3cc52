// Counts with a noun in the singular or plural. The nouns must form their plural with an s.
#pragma once

#include <cstdint>
#include <string>

namespace base {

// Returns "seed" or "seeds".
inline std::string noun_for(std::uint64_t count, const std::string& noun) {
  return count == 1 ? noun : noun + "s";
}

// Returns "1 seed" or "1200 seeds".
inline std::string count_of(std::uint64_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun_for(count, noun);
}

}  // namespace base
