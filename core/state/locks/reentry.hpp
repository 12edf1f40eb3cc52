// Re-acquisition: a request for names that its session, a session that it runs under, or its named owner
// already holds.
#pragma once

#include <functional>

#include "core/state/parts/context.hpp"

namespace lock {

// Returns the hold of `name` that the caller may enter: its own, else that of its nearest ancestor, else a
// detached hold whose token it shows. Returns null if there is none.
const Holding* find_reentrant(const Context& ctx, const Caller& caller, const std::string& name);
// Returns nullopt if the caller may enter no hold of any of the names.
std::optional<Outcome> reenter(Context& ctx, const Caller& caller, const Waiting& request);
// The hold has a new entry of this owner, which may be empty. Requests of the same owner stop waiting for it.
void answer_waiters_of_owner(Context& ctx, Token token, const base::Bytes& owner);

// Returns the nearest of the session's ancestors for which `qualifies` is true, or 0.
SessionId nearest_ancestor(const Context& ctx, const Session& session,
                           const std::function<bool(SessionId)>& qualifies);

// Grants the name to the waiting nested callers that can borrow it now, in the order of its queue.
void lend_to_waiters(Context& ctx, const std::string& name);

}  // namespace lock
