// The command that lockctl runs, with the guard and the watchdog above it. These processes may continue while
// lockctl is paused or dead, so they have no events: their state is computed from the machine's clock on
// demand.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "core/client/event_loop.hpp"
#include "core/holder/command.hpp"
#include "sim/engine/machine_clock.hpp"
#include "sim/engine/random_streams.hpp"

namespace sim {

struct CommandScript {
  std::optional<Duration> runs_for = {};  // nullopt: until exit() is called
  int code = 0;
  bool can_start = true;
  bool is_killed = false;  // SIGKILL ends the command alone, when it would otherwise have exited.
  std::optional<Duration> term_delay =
      Duration(0);  // from SIGTERM to its exit; nullopt if it ignores SIGTERM
  int term_code = 143;
  std::optional<Duration> leftover = {};  // A child that ignores SIGTERM outlives the command for this long.
  holder::LeftoverPolicy leftover_policy = {};

  enum class Fault { none, guard_starves, guard_and_watchdog_starve, guard_is_killed };
  Fault fault = Fault::none;
  Duration fault_after{0};  // from the start
  Duration starves_for{0};
  // Returns when the processes run again, if they are paused at that time. If it is empty, they never are.
  std::function<Time(Time)> runs_from = {};
};

// Draws everything except `runs_for` and `code`. The times are of the order of the lease.
CommandScript draw_script(RandomStream& random, Duration ttl);

class SimulatedCommand : public holder::Command, public std::enable_shared_from_this<SimulatedCommand> {
 public:
  // `timer` delivers the guard's reports to lockctl.
  SimulatedCommand(const Clock& clock, client::Timer& timer, const holder::KillPlan& plan,
                   CommandScript script)
      : clock_(clock),
        timer_(&timer),
        plan_(plan),
        script_(std::move(script)),
        schedule_(plan.kill_after, script_.leftover_policy) {}

  void start(std::function<void()> on_report) override;
  void set_kill_times(const holder::KillTimes& times) override { send(times); }
  void kill_now() override { send(std::nullopt); }
  bool flush() override { return true; }
  std::optional<holder::GuardReport> receive() override;
  void terminate_directly() override;
  holder::Exit kill_directly() override;

  // Ends the command's work now.
  void exit(int code);
  // Delivers a SIGTERM that lockctl forwards.
  void interrupt();
  // Must be called when lockctl ends.
  void abandon() { timer_ = nullptr; }

  // Returns whether any process of the command exists.
  bool is_running();
  // Returns whether the command itself has not exited.
  bool is_alive() { return is_running() && is_alive_; }
  bool was_started() const { return was_started_; }
  // Returns whether the guard, the watchdog or lockctl signaled the command in order to protect the lock.
  bool was_stopped() const { return was_stopped_; }
  bool has_leftover() const { return script_.leftover.has_value(); }
  // Returns whether the guard signaled the leftover process because the hold was about to end.
  bool was_leftover_cut() const { return was_leftover_cut_; }
  // Returns whether the guard signaled the leftover process before its time, although the lock was safe.
  bool was_leftover_hurried() const { return was_leftover_hurried_; }
  // Returns when the last process ended. Requires that the command was started and is not running.
  Time ended_at() const { return clock_.when(*ended_at_); }
  int code() const { return exit_.code; }
  bool was_killed() const { return exit_.signal != 0; }
  bool is_abandoned() const { return timer_ == nullptr; }
  // Returns whether a pause has delayed its exit, or a signal that was due.
  bool was_delayed() const { return was_delayed_; }
  // Returns whether only lockctl could have stopped the command at some time.
  bool depended_on_lockctl() const {
    return script_.fault == CommandScript::Fault::guard_and_watchdog_starve && fault_at_ <= clock_.now();
  }

 private:
  using Message = std::optional<holder::KillTimes>;  // nullopt means to kill now

  void send(const Message& message);
  void advance();
  void notify_lockctl();
  std::optional<Instant> next_event() const;
  std::optional<Instant> watchdog_due() const;
  Instant after_pause(Instant at) const;
  bool guard_starves(Instant at) const;
  void step();
  void run_guard();
  void stop_with_term();
  void deliver_term();
  void kill_all();
  void finish(const holder::GuardReport& report);

  const Clock& clock_;
  client::Timer* timer_;
  holder::KillPlan plan_;
  CommandScript script_;
  holder::GuardSchedule schedule_;
  std::function<void()> on_report_;
  std::deque<Message> to_guard_;
  std::deque<holder::GuardReport> reports_;

  Instant now_;  // up to which the state is computed
  Instant fault_at_ = base::kNever;
  Instant exits_at_ = base::kNever;
  std::optional<Instant> leftover_ends_at_;  // while that process exists
  std::optional<Instant> ended_at_;
  holder::Exit exit_;
  std::optional<Instant> term_at_;  // as lockctl has last sent it
  Instant leftover_may_work_until_;
  bool was_leftover_cut_ = false;
  bool was_leftover_hurried_ = false;
  bool was_started_ = false;
  bool is_alive_ = false;  // the command itself
  bool is_reaped_ = false;
  bool was_stopped_ = false;
  bool was_delayed_ = false;
  bool guard_has_ended_ = false;
};

}  // namespace sim
