// Runs a command under a lease. It passes each renewal to the guard as new kill times, notices the loss of
// the lock, and ends the command itself if the guard does not.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/holder/calls.hpp"
#include "core/holder/command.hpp"

namespace holder {

struct Lease {
  using OnTaken = std::function<void(const std::string& why)>;

  // Returns until when the lock is certainly held, or nullopt if the session has expired.
  std::function<std::optional<Instant>()> deadline;
  // The following may be empty. This returns whether the deadline is the end of the maximum hold time.
  std::function<bool()> is_at_max_hold = {};
  // Sets or clears the callback for a hold that the servers have ended.
  std::function<void(OnTaken)> on_taken = {};
};

struct CommandEnd {
  Exit exit;
  int exec_error = 0;     // set if the command could not be started
  bool lost = false;      // The lock ended, or may have ended, before the command did.
  bool over_max = false;  // It was lost because the maximum hold time was reached.
  bool session_expired = false;
  bool interrupted = false;  // The caller sets this if it got a terminating signal.
};

// An event that the user should learn of at once.
struct Notice {
  enum class Kind : std::uint8_t {
    taken,  // The servers have ended the hold, for the reason `why`.
    session_expired,
    lease_expired,  // only with `warn_when_lost`, like the next one
    max_hold_reached,
    terminating_for_lease,
    terminating_for_max_hold,
    killed,
    stuck,  // The lock is kept for `processes` that do not end.
    guard_killed,
  };
  Kind kind;
  std::string why = {};
  std::uint64_t processes = 0;
};

class Supervisor {
 public:
  struct Config {
    Duration ttl;
    KillPlan plan;
    bool warn_when_lost = false;  // instead of killing the command
  };
  using OnNotice = std::function<void(const Notice&)>;

  Supervisor(client::EventLoop& loop, Command& command, Lease lease, const Config& config,
             OnNotice on_notice);

  // Starts the command, unless the lock is already lost. Calls `done` when none of its processes is left.
  void start(std::function<void(const CommandEnd&)> done);

 private:
  void on_taken(const std::string& why);
  void lose(Notice::Kind kind);
  void watch_lease();
  void check_lease();
  bool is_at_max_hold() const { return lease_.is_at_max_hold && lease_.is_at_max_hold(); }
  Duration until_next_check() const;
  Instant next_backstop() const;
  void backstop();
  void receive();
  void announce_termination();
  void on_out_of_time(KillStage stage);
  void kill_without_guard();
  void finish_if_over();

  client::EventLoop& loop_;
  Command& command_;
  Lease lease_;
  Config config_;
  OnNotice notify_;
  std::function<void(const CommandEnd&)> done_;
  std::unique_ptr<client::Timer> timer_;
  std::optional<Instant> sent_deadline_;  // the last one that the guard was given
  CommandEnd end_;
  bool guard_acts_ = false;     // The guard has reported that it is ending the command.
  bool is_terminated_ = false;  // This object has sent SIGTERM in the guard's place.
  bool is_taken_ = false;
  bool waits_for_stuck_ = false;  // The guard no longer reads messages.
  bool is_over_ = false;
};

}  // namespace holder
