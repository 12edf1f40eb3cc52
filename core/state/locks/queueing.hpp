// Decides whether a request that does not re-acquire is granted, waits or is refused.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

struct QueueOptions {
  bool wait = true;
  bool barge = false;
  const Once* once = nullptr;
  bool replaces_all = false;  // See Newest.
};

// Returns a refusal that applies whether or not the request would wait.
std::optional<Refused> refuse_contender(const Context& ctx, const Caller& caller, const Waiting& request);
// Returns nullopt if the request waits.
std::optional<Outcome> grant_or_enqueue(Context& ctx, const Caller& caller, Waiting request,
                                        const QueueOptions& options);

// Identifies a waiting request.
using WaiterId = std::pair<SessionId, Sequence>;

// Puts the waiters of a pool into the queues of those of `names` that they could get now, and takes them out
// of the others. Returns the waiters whose queues have changed, in their order. Grants nothing yet.
std::vector<WaiterId> update_candidates(Context& ctx, const std::string& pool,
                                        const std::vector<std::string>& names);
// Grants what is free, and then refuses those of the waiters that are in a deadlock, the last one first.
void break_deadlocks(Context& ctx, const std::vector<WaiterId>& waiters);
// Ends the waiting requests of accounts that have lost the right to their names. A request for a pool with
// members needs the right to the pool, and continues with the members that its account may lock.
void refuse_forbidden_waiters(Context& ctx);
// Does the same for these sessions, and reviews the members only for the waiters of these pools.
void refuse_forbidden_waiters(Context& ctx, const std::set<std::string>& pools,
                              const std::set<SessionId>& sessions);

}  // namespace lock
