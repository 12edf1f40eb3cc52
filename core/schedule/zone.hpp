// A time zone, and conversions from its local time.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "core/base/result.hpp"

namespace client {

// Seconds since 1970 in UTC.
using WallSeconds = std::int64_t;
// Seconds since 1970 as a zone's clocks show them.
using LocalSeconds = std::int64_t;

inline constexpr std::int64_t kSecondsPerDay = 86'400;

struct Zone {
  std::string name;  // such as Europe/Berlin
  // Returns how many seconds local time is ahead of UTC at that moment.
  std::function<std::int64_t(WallSeconds)> offset;
  bool is_named = true;  // false if other machines cannot look `name` up

  // A local time that occurs twice means the first occurrence. One that is skipped moves later by the gap.
  WallSeconds instant(LocalSeconds local) const;
  // Compares the offsets during the year that begins at `from`.
  bool agrees_with(const Zone& other, WallSeconds from) const;
};

Zone utc_zone();

// The port to a database of time zones. The name is untrusted.
using FindZone = std::function<base::Result<Zone>(const std::string& name)>;
// A database that has only UTC.
base::Result<Zone> find_utc(const std::string& name);

}  // namespace client
