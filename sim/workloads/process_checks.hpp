// Observes one simulated lockctl process, whatever its subcommand. It compares what the process sends,
// reports and exits with against what has happened to its command and what the servers have replied.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/workloads/attempt.hpp"
#include "sim/workloads/command_checks.hpp"
#include "sim/workloads/file_lock_checks.hpp"
#include "sim/workloads/period_checks.hpp"
#include "sim/workloads/wait_checks.hpp"

namespace sim {

class ProcessChecks {
 public:
  // The process starts at the wall time `now`.
  ProcessChecks(Agent& agent, const holder::Settings& settings, client::WallSeconds now)
      : agent_(agent), settings_(settings), started_(now) {}

  // The driver of the process records the calls of the current connection here.
  CallLog& calls() { return calls_; }
  void on_connect(const holder::Process::Purpose& purpose);
  void on_signal();
  // The process is a `flock`. The arguments must outlive it.
  void on_file_lock(const holder::FlockArguments& arguments);
  void on_wait(const holder::Settings& settings, const holder::LockOptions& options,
               const lock::Operation& request);
  void on_wait_end(const holder::LockOptions& options, const holder::Acquired& acquired,
                   std::int64_t wall_millis);
  // lockctl has tried to start the processes.
  void on_command_start(const holder::Work& work, const std::shared_ptr<SimulatedCommand>& processes,
                        const CommandScript& script);
  void on_notice(const holder::Work& work, const holder::Notice& notice, Time started);
  // The supervisor has seen the end of the command. This may come first if the command did not start.
  void on_command_end(const holder::Work& work, const SimulatedCommand& processes,
                      const holder::CommandEnd& end);
  // This is what the subcommand learns of it.
  void on_work_end(const holder::WorkEnd& ended);
  void on_job_result(const lock::Granted& granted, const holder::JobResult& result);
  // These enclose the time in which a renewer keeps a detached hold for running processes.
  void on_renewer_start(const holder::Work& work, const std::shared_ptr<SimulatedCommand>& processes);
  void on_renewer_end();
  void on_exit(int code);

  void fail(const char* promise, const std::string& what) const;

 private:
  // What `elect` does after an attempt, unless it has got a signal.
  enum class Campaign : std::uint8_t { none, must_end, may_end, must_continue };

  void guard(const holder::Work& work, const std::shared_ptr<SimulatedCommand>& processes);
  void end_attempt();
  void check_unused_grant(const CallLog::Call& request, const holder::Acquired& acquired) const;
  void check_cleanup(const Attempt& attempt) const;
  void check_time_given(const CallLog::Call* call, Duration least) const;
  static Campaign campaign_after(const Attempt& attempt, const ExitCodes& codes);

  Agent& agent_;
  const holder::Settings& settings_;
  const client::WallSeconds started_;
  std::string name_;  // of the lock, job or key
  bool must_retry_ = false;
  bool has_signal_ = false;
  std::optional<PeriodChecks> periods_;
  std::optional<FileLockChecks> file_lock_;

  // These belong to the connection.
  CallLog calls_;
  std::optional<Attempt> attempt_;
  std::optional<WaitChecks> wait_;
  std::vector<GuardedCommand> guarded_;  // one for each name; none with --on-lost warn
  Time command_ended_{0};
  Duration ttl_{0};
  lock::Token token_;

  // These follow from the attempts that have ended.
  std::optional<ExitCodes> last_codes_;
  ExitCodes earlier_codes_;  // of a scheduled job
  Campaign campaign_ = Campaign::none;
};

// Returns whether work was signaled because its lock was lost or about to be.
bool was_stopped_for_lock(const SimulatedCommand& processes, const lock::Granted& granted);

}  // namespace sim
