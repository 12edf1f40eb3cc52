// The record of a Once. It is pending until a client is granted the name, running while that hold lasts, and
// then pending again, done, failed or lost.
#pragma once

#include "core/state/data/job_history.hpp"
#include "core/state/parts/context.hpp"

namespace lock {

bool is_result_of_rerun(const RecordState& record);
OnceTerms terms_of(const Once& request);
bool are_for_one_period(const OnceTerms& a, const OnceTerms& b);
// Returns whether the record's period also answers a request with these terms.
bool satisfies(const OnceTerms& record, const OnceTerms& requested);
// All requests for one period must have the same terms. The result of a rerun binds them only to its
// schedule, and to its input if it has one.
std::optional<Refused> refuse_other_terms(const std::string& name, const RecordState& record,
                                          const OnceTerms& requested, const Header& head);
OnceOutcome outcome_of(const std::string& name, const RecordState& record);

// The caller is about to run or to wait. The record of an earlier period is replaced unless it is running.
void begin_record(Context& ctx, const Caller& caller, const Once& request);
// Returns the number of the attempt. The request may have waited for the run of an earlier period.
std::uint32_t begin_run(Context& ctx, const Caller& caller, const std::string& name, Token token,
                        const Waiting& request, bool has_waited);
void write_running(Context& ctx, const Caller& caller, const std::string& name, RecordState record,
                   Token token, std::uint32_t attempt);
// The hold has ended without a FinishOnce. Returns whether the job has another attempt.
bool abandon_run(Context& ctx, const std::string& name, SessionId session, const RunEnd& end);
// Call this after a run. If the record is finished, its waiters get the outcome.
void conclude_run(Context& ctx, const std::string& name);
// A pending record does not expire while a client waits to run it.
void update_pending_expiry(Context& ctx, const std::string& name);

}  // namespace lock
