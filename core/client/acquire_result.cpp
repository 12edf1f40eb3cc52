#include "core/client/acquire_result.hpp"

#include <algorithm>

namespace client {

AcquireResult interpret_acquire(const Outcome& outcome, const std::optional<lock::Queued>& queued) {
  const auto expired = [&](bool is_confirmed) {
    return WaitExpired{queued ? std::optional(lock::Held{queued->holder, queued->held_for}) : std::nullopt,
                       is_confirmed};
  };
  if (base::holds_alternative<Unknown>(outcome)) return Unknown{};
  if (const auto* timed_out = base::get_if<TimedOut>(&outcome)) {
    if (timed_out->why && !queued) return RateLimited{*timed_out->why};
    return expired(false);
  }
  const auto& reply = base::get<lock::Reply>(outcome);
  if (const auto* granted = base::get_if<lock::Granted>(&reply)) return *granted;
  if (const auto* held = base::get_if<lock::Held>(&reply))
    return held->holder.empty() ? AcquireResult(Blocked{}) : AcquireResult(*held);
  if (base::holds_alternative<lock::Cancelled>(reply)) return expired(true);
  if (const auto* superseded = base::get_if<lock::Superseded>(&reply)) return *superseded;
  if (const auto* deadlock = base::get_if<lock::Deadlock>(&reply)) return *deadlock;
  if (const auto* refused = base::get_if<lock::Refused>(&reply)) return *refused;
  if (const auto* ended = base::get_if<lock::SessionExpired>(&reply)) return *ended;
  return UnexpectedReply{lock::name_of(reply)};
}

std::vector<std::string> ignored_by_repetition(const lock::Acquire& request, lock::Millis lease,
                                               const lock::Granted& granted) {
  std::vector<std::string> ignored;
  if (!granted.existing) return ignored;
  if (!request.note.empty()) ignored.emplace_back("note");
  if (request.max_hold) ignored.emplace_back("max_hold");
  if (request.lock_delay > lock::Millis(0)) ignored.emplace_back("lock_delay");
  if (granted.lease.end > granted.lease.stamp + lease) ignored.emplace_back("lease");
  return ignored;
}

std::optional<lock::Millis> granted_lease(lock::Millis requested, const lock::Granted& granted) {
  if (requested != lock::kNoExpiry) return requested;
  const auto lease = std::max(granted.lease.end, granted.lease.stamp) - granted.lease.stamp;
  return lock::is_endless(lease) ? std::nullopt : std::optional(lease);
}

}  // namespace client
