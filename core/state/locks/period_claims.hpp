// Decides a Once with a PeriodClaim: which period it runs, or which result it gets. The decision is made when
// the request arrives, and again when a run ends and when the name becomes free for it.
//
// A run of the job's newest period has the status record, like any Once. The record must not go back, because
// callers without a claim know nothing else. So a run of an earlier period has only a hold, and so has a
// rerun, which writes the record when it ends.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// Returns nullopt if the Once needs the name in order to run, or waits for a rerun of its period. Without a
// claim, only a pause or its schedule can answer it.
std::optional<Outcome> answer_by_job(Context& ctx, const Waiting& request);
// Begins the run of a request that answer_by_job() has not answered, and completes its hold and its reply.
void begin_claimed_run(Context& ctx, const Caller& caller, const Waiting& request, Hold& hold,
                       Granted& granted);
// Call this after a run. The waiters that have no period left to run get their results.
void answer_waiting_claims(Context& ctx, const std::string& name);
// The request has stopped waiting. Its period is skipped if the run of another one was in its way.
void give_up_claim(Context& ctx, const Waiting& request);

}  // namespace lock
