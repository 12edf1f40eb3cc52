// The search for a cycle of sessions that wait for each other.
#pragma once

#include "core/state/parts/state.hpp"

namespace lock {

// Returns the shortest cycle through the waiting requests of `session`. From level 2, each holder and waiter
// that it visits costs one of `steps`, and the search finds nothing once those are used up.
std::optional<Deadlock> find_deadlock(const State& state, const Session& session, std::size_t& steps);

}  // namespace lock
