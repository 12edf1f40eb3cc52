// Keeps the row of a scheduled job up to date with its runs, and has the operations on it.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// Returns whether the job has a row, or no limit prevents one.
bool may_be_listed(const State& state, const std::string& name);
// Returns the state of the periods, also of a job whose row has none yet. `storage` may be used for it.
const JobPeriods& periods_of(const State& state, const std::string& name, JobPeriods& storage);

// Call this when a Once with a period arrives. Requires level 4, and that the job exists.
void record_call(Context& ctx, const Caller& caller, const Once& request);
// Notes the refusal of a former schedule, because a wrong change of the schedule may have stopped the job.
void record_refusal(Job& job, const Once& request, const Refused& refused);
// Marks a period that has not run as skipped. `state` says why.
void record_skip(Context& ctx, const std::string& name, const Period& period, PeriodState state);
// Returns the refusal of a Once whose job is paused now, by the caller's clock, and marks its period as
// skipped.
std::optional<Refused> skip_if_paused(Context& ctx, const Waiting& waiting);
// Returns whether the job is paused by its own clock, for a request that has no wall time.
bool is_paused_now(const State& state, const std::string& name);
// Call this before the record of a period is cleared.
void record_clear(Context& ctx, const std::string& name, const Period& period);

struct RunStart {
  Period period;
  JobRun run;  // `started` is the time of the request
  const Waiting& request;
  const OnceTerms& terms;  // that bind the run
  bool has_waited = false;
  bool is_earlier = false;  // The job keeps its newest period.
};
// Records that a Once with a period has begun to run, and lists its job unless a limit prevents that. Call it
// before the record changes.
void record_start(Context& ctx, const std::string& name, RunStart start);

struct RunEnd {
  std::optional<std::int64_t> code = {};  // Without a code and a reason, the run is lost.
  std::optional<StopReason> reason = {};
  std::string_view error_output = {};
  std::string_view warning = {};

  // Such a run uses no attempt.
  bool is_unstarted() const { return reason == StopReason::not_started || reason == StopReason::skipped; }
  bool has_result() const { return code && !is_unstarted(); }
};
// Records the end of the run that had `hold`, if there is one. Returns whether its period is still open.
bool record_end(Context& ctx, Token token, const Hold& hold, const RunEnd& end);

Outcome execute(Context& ctx, const Caller& caller, const RemoveJob& request);
Outcome execute(Context& ctx, const Caller& caller, const ReportRun& request);
Outcome execute(Context& ctx, const Caller& caller, const PauseJob& request);

}  // namespace lock
