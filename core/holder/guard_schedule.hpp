// Decides when the guard process sends SIGTERM and SIGKILL to the processes of the command.
#pragma once

#include <cstdint>
#include <optional>

#include "core/holder/interventions.hpp"
#include "core/holder/kill_plan.hpp"

namespace holder {

enum class KillStage : std::uint8_t { term, kill };

// What happens to the processes that a command leaves behind when it exits by itself. By default the guard
// waits for its work without a limit, and leaves its daemons running.
struct LeftoverPolicy {
  std::optional<base::Duration> wait = {};  // All of them, daemons too, get this long and then SIGTERM.
  bool leaves_running = false;              // All of them keep running after the release.
  bool waits_for_daemons = false;           // They count as work.
};

// Describes these processes by the one that needs the most time.
enum class Leftovers : std::uint8_t {
  daemons,
  working,
  shutting_down,  // It has got the same stop signal as the command.
};

class GuardSchedule {
 public:
  explicit GuardSchedule(base::Duration kill_after, LeftoverPolicy policy = {})
      : kill_after_(kill_after), policy_(policy) {}

  Stage stage() const { return stage_; }
  // Returns false if the times are ignored: after SIGTERM only the grace period remains.
  bool set_times(const KillTimes& times);
  // The guard may have been stopped until after the deadline.
  bool may_start(base::Instant now) const { return !times_ || now < times_->kill_at; }
  // The user has sent SIGTERM or SIGINT.
  void on_stop_signal(base::Instant now) { stopped_at_ = now; }
  // Any signal has ended the command.
  void on_killed(base::Instant now);
  // The command has exited and has left processes behind. Returns `linger` or `terminate`.
  Action on_exit(base::Instant now);
  void set_leftovers(Leftovers leftovers) { leftovers_ = leftovers; }
  // Returns true if daemons neither keep the lock nor get a signal, as long as the lock is safe.
  bool spares_daemons() const { return !policy_.wait && !policy_.waits_for_daemons && !is_interrupted(); }
  // Returns true if the guard should end now, and leave those processes running.
  bool may_leave(base::Instant now) const;
  // Returns the signal to send now, if any. It returns `term` only once.
  std::optional<KillStage> take_due(base::Instant now);
  // Returns true if the signals are due to the lease, and not to the end of the wait for leftovers.
  bool is_lock_at_risk() const { return is_lock_at_risk_; }
  // Drops the times, because every process has got SIGKILL.
  void clear() { times_.reset(); }

  // These return nullopt while there are no times.
  std::optional<base::Instant> next_due() const;
  std::optional<base::Instant> kill_at() const;

 private:
  bool is_interrupted() const { return stopped_at_ || was_killed_; }
  bool leaves_running() const;
  base::Instant end_of_wait() const;
  std::optional<Event> due_event(base::Instant now) const;

  base::Duration kill_after_;
  LeftoverPolicy policy_;
  Stage stage_ = Stage::running;
  std::optional<KillTimes> times_;
  std::optional<base::Instant> stopped_at_;
  base::Instant exited_at_;
  Leftovers leftovers_ = Leftovers::working;
  bool was_killed_ = false;
  bool is_lock_at_risk_ = false;
};

}  // namespace holder
