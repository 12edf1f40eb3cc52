// What the program `scheduled` and the check of its periods agree on.
#pragma once

#include <cstdint>

namespace sim {

inline constexpr const char* kScheduledJob = "scheduled/0";
// Every run begins at this true wall time, 2026-01-01, in seconds since 1970.
inline constexpr std::int64_t kNewYear = 1'767'225'600;

}  // namespace sim
