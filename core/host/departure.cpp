#include "core/host/departure.hpp"

#include <utility>

namespace host {
namespace {

// This lets the client that requested the removal get its reply, and the peers get the last messages. A
// leader also finds out in this time that an outdated server has lost entries.
constexpr base::Duration kLinger = std::chrono::milliseconds(500);

}  // namespace

Departure::Departure(client::EventLoop& loop, Done done)
    : done_(std::move(done)), timer_(loop.make_timer()) {}

// A server that leaves another group than the first only erases that replica.
void Departure::noted(base::GroupId group, const node::Note& note) {
  if (group) return;
  if (base::holds_alternative<node::Removed>(note)) linger(Reason::removed);
  if (base::holds_alternative<node::Outdated>(note)) linger(Reason::outdated);
}

void Departure::linger(Reason reason) {
  timer_->start(kLinger, [this, reason] { done_(reason); });
}

}  // namespace host
