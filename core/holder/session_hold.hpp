// A hold that is bound to the session, as `lockctl run` and `elect` use it: its lease and its release.
#pragma once

#include <cstdint>

#include "core/holder/confirmation.hpp"
#include "core/holder/supervisor.hpp"

namespace holder {

// The driver must outlive the result.
Lease lease_of(client::Driver& driver, const std::string& name, lock::Token token, Duration ttl,
               std::optional<lock::LogTime> ends_by);

// An outer hold may end before the maximum hold time of this request, so the grace period must fit into the
// remaining time.
KillPlan fit_plan(const Supervisor::Config& config, const client::Driver& driver,
                  const lock::Granted& granted, Instant now);

enum class Release : std::uint8_t {
  done,         // The hold is released, has ended with its session, or is left to reach its maximum time.
  unreachable,  // The hold expires with its lease.
  unconfirmed,  // A server has the request, but has not replied in time.
  not_held,     // The hold ended before the command did.
};

// Releases the entry of the grant, and closes the session.
void release_hold(client::Driver& driver, const Grant& grant, const CommandOutcome& outcome, Instant now,
                  std::function<void(Release)> done);

}  // namespace holder
