// Decides which names of an enclosing hold a nested caller can use.
//
// A member of a pool and a slot of a semaphore stand for one resource, so only the newest entry with such a
// name can pass it on. Every other name is open to all nested callers at once.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "core/state/parts/state.hpp"

namespace lock {

// The names that a further entry of a hold would have, sorted.
struct Loan {
  Token token;
  std::vector<Wanted> names;
};

// Returns the oldest hold of the name in which a live session has an entry, or null.
const Holding* holding_of_session(const State& state, SessionId id, const LockState& lock);

// Requires that the hold encloses the session. Returns whether another nested caller has one of the names.
bool is_lent_to_another(const State& state, SessionId id, const Waiting& request, const Loan& loan);

// Returns how an enclosing hold can satisfy a request for members or slots, or nullopt if none can. With
// `keeps_loan`, it assumes that the other nested callers have finished, except those for which that is true.
std::optional<Loan> find_loan(const State& state, SessionId id, const Waiting& request,
                              const std::function<bool(SessionId)>& keeps_loan = {});

}  // namespace lock
