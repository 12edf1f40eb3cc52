// The limits that records and keys share, and the refusals of a cluster that cannot take more.
#pragma once

#include "core/state/parts/state.hpp"

namespace lock {

// Returns the finished records that must be evicted before `name` can have a value of that size, or nullopt
// if eviction would not be enough.
std::optional<std::vector<std::string>> plan_eviction(const State& state, const std::string& name,
                                                      std::size_t value_bytes);
Refused store_is_full(const State& state);
// Requires a grace period.
Refused in_grace_period(const Header& head);
// While a member's disk is full, no replica applies an operation that makes the state larger.
std::optional<Refused> refuse_growth(const State& state, const Operation& operation);

}  // namespace lock
