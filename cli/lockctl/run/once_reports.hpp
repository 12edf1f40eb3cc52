// The messages of `lockctl once`. core/holder/verbs decides when each is due.
#pragma once

#include "cli/lockctl/cluster/client.hpp"
#include "core/holder/verbs/process.hpp"

namespace lockctl {

// Returns whether standard output is a terminal or /dev/null.
bool is_output_dispensable();

using holder::Once;

// Prints another caller's result, or the reason why there is none. `code` is the exit code.
void report_job_not_run(ClusterClient& cluster, const Global& global, const Once& once,
                        const holder::Acquired& waited, int code);
void report_job_result(ClusterClient& cluster, const Global& global, const Once& once,
                       const lock::Granted& granted, const holder::JobResult& result,
                       const holder::CommandOutcome& outcome);
void report_other_schedule(const Once& once, const lock::Period& last);
// Warns if cron has made this call, or will make its next one, at another time than the job's.
void report_call_in_other_zone(const Once& once, bool is_next_call_meant);
void report_future_period(const Once& once, const lock::Period& last);

}  // namespace lockctl
