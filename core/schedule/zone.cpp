#include "core/schedule/zone.hpp"

#include <algorithm>

namespace client {

WallSeconds Zone::instant(LocalSeconds local) const {
  const auto before = local - offset(local - kSecondsPerDay), after = local - offset(local + kSecondsPerDay);
  for (const auto time : {std::min(before, after), std::max(before, after)}) {
    if (time + offset(time) == local) return time;
  }
  return before;
}

bool Zone::agrees_with(const Zone& other, WallSeconds from) const {
  for (auto time = from; time < from + 366 * kSecondsPerDay; time += 3600) {
    if (offset(time) != other.offset(time)) return false;
  }
  return true;
}

Zone utc_zone() {
  return {"UTC", [](WallSeconds) { return 0; }};
}

base::Result<Zone> find_utc(const std::string& name) {
  if (name == "UTC") return utc_zone();
  return base::Error{"unknown time zone '" + name + "'; use UTC"};
}

}  // namespace client
