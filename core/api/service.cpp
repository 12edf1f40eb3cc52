#include "core/api/service.hpp"

#include <cstddef>
#include <iterator>

namespace lock {

const char* name_of(Service service) {
  if (service == Service::none) return "none";
  return service == Service::renews ? "renews" : "grants";
}

const char* name_of(Cause cause) {
  static constexpr const char* kNames[] = {"healthy",       "disk_low",    "grace_period", "majority_full",
                                           "group_stalled", "suspended",   "catching_up",  "commits_stalled",
                                           "no_leader",     "no_majority", "disk_stalled", "disk_full",
                                           "too_old",       "outdated",    "waiting"};
  static_assert(std::size(kNames) == static_cast<std::size_t>(max_value(Cause::healthy)));
  return kNames[static_cast<std::size_t>(cause) - 1];
}

}  // namespace lock
