// Runs the periods that a call of `lockctl once --every` stands for.
#pragma once

#include <vector>

#include "core/holder/verbs/once.hpp"

namespace holder {

class ScheduledCall {
 public:
  // Requires a schedule.
  ScheduledCall(Process& process, const Settings& settings, Once once)
      : process_(process), settings_(settings), once_(std::move(once)) {}

  // Requests the current period, after the missed ones with --catch-up, or only declares the job. Returns the
  // exit code.
  Task<int> run_periods();

  // The following are the steps that `once --again` shares with it.

  // What the cluster knows about the job before the request.
  struct KnownJob {
    lock::NameView view;
    std::optional<lock::Period> last = {};  // the newest period that has run
    bool has_same_schedule = false;         // `last` follows from the caller's schedule.
    bool ran_here = false;                  // This machine wrote the status record.
  };
  // Moves the schedule into the job's zone, and warns if the job last ran by another schedule. The error of
  // an unreachable cluster is a `system` error.
  Task<base::Status> read_job();
  const KnownJob& job() const { return job_; }
  // Returns true if the caller has a former schedule of the job, and the new one is in use.
  bool has_refused_schedule() const;
  // Is the next request.
  Once& once() { return once_; }
  void set_claim(const lock::Period& current, lock::PeriodClaim claim);
  // Requests this period without a claim.
  void set_period(const lock::Period& period);

 private:
  Task<client::Outcome> read_status(Duration timeout);
  Task<int> declare();
  Task<int> allow_former_schedule(std::string context);
  Task<CallEnd> read_and_run();
  Task<CallEnd> run_claimed_periods();
  Task<CallEnd> run_unclaimed_periods(const std::vector<lock::Period>& periods);
  client::FindZone zones() const;
  client::WallSeconds wall_seconds() const { return process_.wall_millis() / 1000; }

  Process& process_;
  const Settings& settings_;
  Once once_;
  KnownJob job_;
};

}  // namespace holder
