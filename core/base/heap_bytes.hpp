// Estimates the heap memory of what a client makes the server keep. An empty argument costs memory too.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace base {

// An allocator's header and rounding.
inline constexpr std::size_t kAllocationOverheadBytes = 16;
// A node of std::map without its value.
inline constexpr std::size_t kMapNodeBytes = 4 * sizeof(void*) + kAllocationOverheadBytes;

// Returns 0 for a string that is short enough to be stored in the object itself.
inline std::size_t heap_bytes(const std::string& text) {
  return text.capacity() > std::string().capacity() ? text.capacity() + kAllocationOverheadBytes : 0;
}

inline std::size_t heap_bytes(const std::vector<std::string>& texts) {
  std::size_t bytes = texts.capacity() * sizeof(std::string) + kAllocationOverheadBytes;
  for (const auto& text : texts) bytes += heap_bytes(text);
  return bytes;
}

}  // namespace base
