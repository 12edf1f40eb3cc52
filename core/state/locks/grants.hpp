// Grants names: to a new request, and to the waiters of names that have become available.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// Returns whether the request could be granted at `place`. Without a place, waiters are ignored.
bool is_grantable(const LockTable& locks, const Waiting& request,
                  const std::optional<WaitQueue::Place>& place);
// Creates the hold. The request is grantable and in no queue.
Granted grant(Context& ctx, const Caller& caller, Waiting&& request, bool has_waited);
// Grants the names in Context::freed to their waiters, and forgets those that are idle.
void grant_freed(Context& ctx);
// Removes a request that will not be granted from its queues.
void withdraw(Context& ctx, const Waiting& request);

// Returns the reply for an entry of a hold. `names` are those that the entry requested or was given. The
// entry is the last one, unless `entry` is set.
Granted granted_reply(const Context& ctx, const Caller& caller, Token token, const Hold& hold,
                      const Waiting& request, const std::vector<Wanted>& names,
                      const HoldEntry* entry = nullptr);

HoldEntry new_entry(const Caller& caller, const Waiting& request, bool has_waited);
// Returns false unless the hold has a provisional entry of this request.
bool confirm_grant(Context& ctx, Token token, SessionId session, Sequence acquire);

// See Granted::is_late. It is false once the session has been renewed after the grant.
bool is_late_run(const Header& head, const Session& session, const Hold& hold);

// Refuses a lease that an Acquire or a Renew may not ask for.
std::optional<Refused> refuse_lease(const Header& head, Millis requested);
// Returns the lease that a request for `requested` gets. See kNoExpiry.
Millis allowed_lease(const Header& head, Millis requested);
// Does what remains to be done when a request has left its queues without a grant.
void abandon_wait(Context& ctx, const Waiting& request);

}  // namespace lock
