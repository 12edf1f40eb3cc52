#include "core/node/writes/disconnected_waiters.hpp"

namespace node {

void DisconnectedWaiters::on_disconnected(Instant now, RequestId request) {
  if (deadlines_.emplace(request, now + kGrace).second) by_deadline_.emplace(now + kGrace, request);
}

void DisconnectedWaiters::on_reconnected(RequestId request) {
  if (const auto found = deadlines_.extract(request)) by_deadline_.erase({found.mapped(), request});
}

std::optional<RequestId> DisconnectedWaiters::take_expired(Instant now) {
  if (deadline() > now) return std::nullopt;
  const RequestId request = by_deadline_.extract(by_deadline_.begin()).value().second;
  deadlines_.erase(request);
  return request;
}

}  // namespace node
