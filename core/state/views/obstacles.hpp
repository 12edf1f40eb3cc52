// What keeps a request waiting.
#pragma once

#include "core/state/parts/state.hpp"

namespace lock {

struct Obstacle {
  std::string name;
  std::string holder;
  Millis held_for{0};
  std::uint64_t ahead = 0;
};

// Describes the first name that is unavailable; of a pool, the one with the shortest queue.
Obstacle obstacle_of(const State& state, const Waiting& request, LogTime now);
// Appends the oldest hold of each requested name, if that hold has no expiry.
void append_endless_holds(const State& state, const Waiting& request, std::vector<Token>& tokens);
Queued queued(const State& state, const Waiting& request, LogTime now);
LogTime blocked_until(const State& state, const LockState& lock);

}  // namespace lock
