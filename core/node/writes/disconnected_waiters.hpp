// Times the queued requests whose clients have disconnected from this leader. A killed process would
// otherwise stay in the queue until its session expires, and could be granted the lock meanwhile.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/node/step/types.hpp"

namespace node {

using RequestId = std::pair<lock::SessionId, lock::Sequence>;

class DisconnectedWaiters {
 public:
  // A live client reconnects within this time, and keeps its place.
  static constexpr base::Duration kGrace = std::chrono::milliseconds(1'500);

  // Starts the grace period, unless it is running.
  void on_disconnected(Instant now, RequestId request);
  void on_reconnected(RequestId request);
  // Returns and forgets a request whose grace period has ended.
  std::optional<RequestId> take_expired(Instant now);
  Instant deadline() const { return by_deadline_.empty() ? base::kNever : by_deadline_.begin()->first; }

 private:
  std::map<RequestId, Instant> deadlines_;
  std::set<std::pair<Instant, RequestId>> by_deadline_;
};

}  // namespace node
