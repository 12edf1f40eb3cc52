#include "core/node/step/wanted_holds.hpp"

#include <algorithm>
#include <vector>

#include "core/state/views/obstacles.hpp"

namespace node {

// Each purge removes at least half of the tokens, so its cost per token is constant.
void WantedHolds::note(const lock::Machine& machine, const lock::Applied& applied) {
  tokens_.insert(applied.wanted_holds.begin(), applied.wanted_holds.end());
  if (tokens_.size() > 2 * machine.holds().size())
    std::erase_if(tokens_, [&](lock::Token token) { return !machine.holds().contains(token); });
}

// A request may have begun to wait before the hold was granted, or before this server started.
lock::Millis WantedHolds::oldest_age(const lock::Machine& machine, base::LogTime now) const {
  std::vector<lock::Token> wanted(tokens_.begin(), tokens_.end());
  if (machine.state().locks.waiters() > 0) {
    for (const auto& [id, session] : machine.sessions()) {
      for (const auto& [sequence, request] : session.waiting)
        lock::append_endless_holds(machine.state(), request, wanted);
    }
  }
  lock::Millis oldest(0);
  for (const lock::Token token : wanted) {
    const auto hold = machine.holds().find(token);
    if (hold == machine.holds().end() || !hold->second.is_endless()) continue;
    oldest = std::max(oldest, machine.state().head.age_of(hold->second.since, hold->second.wall_since, now));
  }
  return oldest;
}

}  // namespace node
