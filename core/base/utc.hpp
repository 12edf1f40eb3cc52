// Formats a time as RFC 3339, in UTC.
#pragma once

#include <chrono>
#include <string>

namespace base {

// Returns a text such as 2026-01-31T09:26:53, without the Z.
std::string in_utc(std::chrono::sys_seconds time);

}  // namespace base
