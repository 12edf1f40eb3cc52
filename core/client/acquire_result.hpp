// Classifies the outcome of an Acquire. lockctl, the library and HTTP only translate the result into their
// own codes and messages.
#pragma once

#include <optional>

#include "core/client/types.hpp"

namespace client {

// The lock has no holder, but the servers grant it to no client yet.
struct Blocked {
  static constexpr const char* kMessage =
      "temporarily blocked after an unclean release, a break or a recovery";
};
// The timeout passed or the caller gave up, and the request was certainly not granted.
struct WaitExpired {
  // This is the last report from the wait queue, or nullopt if the request never entered it.
  std::optional<lock::Held> held;
  // A server confirmed the cancellation. Otherwise the cluster may be unreachable.
  bool is_confirmed = false;
};
// The timeout passed while a quota of requests kept the request out of the wait queue.
struct RateLimited {
  lock::Refused quota;
};
// The reply is of a kind that does not answer an Acquire.
struct UnexpectedReply {
  const char* kind;
};

// A lock::Held alternative always names a holder.
using AcquireResult =
    base::Variant<lock::Granted, lock::Held, Blocked, WaitExpired, RateLimited, lock::Superseded,
                  lock::Deadlock, lock::Refused, lock::SessionExpired, Unknown, UnexpectedReply>;

// `queued` is the last progress of the call, if it had any.
AcquireResult interpret_acquire(const Outcome& outcome, const std::optional<lock::Queued>& queued);

// Returns the names of the options that had no effect, because the request's owner had the hold already:
// `note`, `max_hold`, `lock_delay`, and `lease` if a longer one remains.
std::vector<std::string> ignored_by_repetition(const lock::Acquire& request, lock::Millis lease,
                                               const lock::Granted& granted);

// Returns the requested lease, or the one to which a request for kNoExpiry was limited, or nullopt if the
// hold does not expire.
std::optional<lock::Millis> granted_lease(lock::Millis requested, const lock::Granted& granted);

}  // namespace client
