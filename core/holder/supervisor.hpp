// Runs a command under a lease. It passes each renewal to the guard as new kill times, notices the loss of
// the lock, and ends the command itself if the guard does not.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/base/lifeline.hpp"
#include "core/holder/command.hpp"
#include "core/holder/lease_watch.hpp"
#include "core/holder/outcome.hpp"

namespace holder {

class Supervisor {
 public:
  struct Config {
    Duration ttl;
    KillPlan plan;
    bool warn_when_lost = false;  // instead of killing the command
  };

  Supervisor(client::EventLoop& loop, Command& command, Lease lease, const Config& config,
             OnNotice on_notice);

  // Starts the command, unless the lock is already lost. Calls `done` when none of its processes is left.
  void start(std::function<void(const CommandEnd&)> done);
  // Does the same for a command that is running already.
  void adopt(std::function<void(const CommandEnd&)> done);
  // Acts on a new deadline at once, rather than at the next check.
  void on_renewal();
  // Returns whether the signal must be passed on to the command.
  bool on_signal(Event signal);
  // Stops supervising without a call of `done`. Returns false, and continues, if the command is being killed.
  bool abandon();

 private:
  void watch(std::function<void(const CommandEnd&)> done);
  void start_command();
  void on_warning(const Notice& notice);
  void stop_watching();
  void on_taken(const std::string& why);
  void watch_lease();
  void report_work();
  void check_lease();
  bool is_at_max_hold() const { return lease_.is_at_max_hold && lease_.is_at_max_hold(); }
  Duration until_next_check() const;
  Instant next_backstop() const;
  void backstop();
  void receive();
  void announce_termination();
  void on_out_of_time(KillStage stage);
  void kill_without_guard();
  void set_exit(const Exit& exit);
  void finish_if_over();

  client::EventLoop& loop_;
  Command& command_;
  Lease lease_;
  Config config_;
  OnNotice notify_;
  std::function<void(const CommandEnd&)> done_;
  std::unique_ptr<client::Timer> timer_;
  std::optional<LeaseWatch> warnings_;    // only with `warn_when_lost`
  std::optional<Instant> sent_deadline_;  // the last one that the guard was given
  Instant next_report_ = base::kNever;    // of work under a broken hold
  Instant blocked_until_;                 // by those reports
  CommandEnd end_;
  std::optional<Lingering> lingering_;
  bool is_wait_cut_ = false;    // The maximum hold time has ended the wait for leftovers.
  bool guard_acts_ = false;     // The guard has reported that it is ending the command.
  bool is_terminated_ = false;  // This object has sent SIGTERM in the guard's place.
  bool is_taken_ = false;
  bool waits_for_stuck_ = false;  // The guard no longer reads messages.
  bool is_over_ = false;
  base::Lifeline lifeline_;  // The command may outlive this object, and still have a report to deliver.
};

}  // namespace holder
