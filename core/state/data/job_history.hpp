// Keeps the history of scheduled jobs, and the operations on it.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// Records that a Once with a period has begun to run, and lists its job unless a limit prevents that.
// `run.started` is the time of the request, which may have waited.
void record_start(Context& ctx, const std::string& name, const Period& period, JobRun run, bool has_waited);
// Records the end of the run that had `hold`. Without a code, the run is lost.
void record_end(Context& ctx, Token token, const Hold& hold, std::optional<std::int64_t> code);

Outcome execute(Context& ctx, const Caller& caller, const RemoveJob& request);
Outcome execute(Context& ctx, const Caller& caller, const ReportRun& request);

}  // namespace lock
