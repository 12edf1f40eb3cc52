// Decides whether a request that does not re-acquire is granted, waits or is refused.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

struct QueueOptions {
  bool wait = true;
  bool barge = false;
  const Once* once = nullptr;
};

// Returns a refusal that applies whether or not the request would wait.
std::optional<Refused> refuse_contender(const Context& ctx, const Caller& caller, const Waiting& request);
// Returns nullopt if the request waits.
std::optional<Outcome> grant_or_enqueue(Context& ctx, const Caller& caller, Waiting request,
                                        const QueueOptions& options);
// Ends the waiting requests of accounts that have lost the right to their names.
void refuse_forbidden_waiters(Context& ctx);

}  // namespace lock
