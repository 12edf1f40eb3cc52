// The FNV-1a hash (Fowler, Noll, Vo). Cluster ids are derived from it, so its values must never change.
#pragma once

#include <concepts>
#include <cstdint>
#include <string_view>

namespace base {

template <class T>
concept FnvWord = std::same_as<T, std::uint32_t> || std::same_as<T, std::uint64_t>;

// The hash of the empty string.
template <FnvWord T>
inline constexpr T kFnvOffsetBasis = static_cast<T>(sizeof(T) == 4 ? 0x811C9DC5u : 0xCBF29CE484222325u);

// To hash a concatenation, pass the hash of the preceding bytes as `hash`.
template <FnvWord T>
constexpr T fnv1a(std::string_view bytes, T hash = kFnvOffsetBasis<T>) {
  constexpr T kPrime = static_cast<T>(sizeof(T) == 4 ? 0x01000193u : 0x100000001B3u);
  for (const char c : bytes) hash = (hash ^ static_cast<unsigned char>(c)) * kPrime;
  return hash;
}

}  // namespace base
