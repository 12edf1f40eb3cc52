// Timestamps of a history, in nanoseconds.
#pragma once

#include <cstdint>
#include <limits>

namespace check {

constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();
constexpr std::int64_t kEver = std::numeric_limits<std::int64_t>::min();  // before all times

// Returns the earliest end of a timer of `ms` on a clock that runs fast by at most 0.1%.
inline std::int64_t after(std::int64_t start, std::uint64_t ms) {
  if (start == kEver) return start;
  if (ms > static_cast<std::uint64_t>(kNever / 1'000'000)) return kNever;
  const auto least_ns = static_cast<std::int64_t>(ms) * 999'000;
  return start > kNever - least_ns ? kNever : start + least_ns;
}

}  // namespace check
