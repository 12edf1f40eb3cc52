#include "core/schedule/iso_time.hpp"

#include <algorithm>
#include <cstdlib>
#include <fmt/chrono.h>

namespace client {

std::string iso_time(WallSeconds time, const Zone& zone) {
  // A period in a status record can begin at any number.
  time = std::clamp<WallSeconds>(time, -kSecondsPerDay * 365 * 1000, kSecondsPerDay * 365 * 8000);
  const auto offset = zone.offset(time);
  return fmt::format("{:%FT%T}{}{:02}:{:02}", fmt::gmtime(time + offset), offset < 0 ? '-' : '+',
                     std::abs(offset) / 3600, std::abs(offset) / 60 % 60);
}

}  // namespace client
