// What a server can do for its clients, and why it cannot do more. node::ServiceCheck decides that, and every
// port, command and metric reports the result.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/fields.hpp"

namespace lock {

enum class Service : std::uint8_t {
  grants,
  renews,  // Renewals and releases work, but some or all new holds are refused or wait.
  none,
};

// A later cause hides an earlier one.
enum class Cause : std::uint8_t {
  healthy = 1,
  disk_low,
  grace_period,
  majority_full,
  group_stalled,
  suspended,
  catching_up,  // From here on the service is `none`.
  commits_stalled,
  no_leader,
  no_majority,
  disk_stalled,
  disk_full,
  too_old,
  outdated,
  waiting,
};
constexpr Cause max_value(Cause) {
  return Cause::waiting;
}

constexpr Service service_with(Cause cause) {
  if (cause >= Cause::catching_up) return Service::none;
  return cause >= Cause::grace_period ? Service::renews : Service::grants;
}

struct ServiceState {
  Cause cause = Cause::healthy;
  std::string reason = {};  // for people; empty if the server is healthy

  Service service() const { return service_with(cause); }
  bool operator==(const ServiceState&) const = default;
  FIELDS(cause, reason);
};

// These names are public.
const char* name_of(Service service);
const char* name_of(Cause cause);

}  // namespace lock
