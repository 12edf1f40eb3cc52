// What the classes of this directory share to call the cluster.
#pragma once

#include <functional>

#include "core/client/driver.hpp"
#include "core/client/event_loop.hpp"

namespace holder {

using base::Duration;
using base::Instant;

// A callback of this directory may run from within the call that received it. It must not destroy the object
// that calls it.
using Done = std::function<void()>;

// The timeout of a request that only cleans up. If it fails, the lease has the same effect later.
constexpr Duration kCleanupTimeout = std::chrono::seconds(2);

// Returns null unless the outcome is a reply of this type.
template <class Reply>
const Reply* reply_as(const client::Outcome& outcome) {
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  return reply ? base::get_if<Reply>(reply) : nullptr;
}

inline bool has_reply(const client::Outcome& outcome) {
  return base::holds_alternative<lock::Reply>(outcome);
}

// Returns whether the outcome of a Renew shows that no lease is left to renew.
bool has_lease_ended(const client::Outcome& outcome);

// Closes the session, if there is one, so that it does not linger for its lease. It gives up soon.
void close_session(client::Driver& driver, Done done);
// Sends the same request, but does not wait for its commit. Requires that nothing depends on the end of the
// session: it has no hold, no waiter and no grant to confirm.
void dismiss_session(client::Driver& driver, Done done);

}  // namespace holder
