// Presents a watched script to holder::Supervisor as a command. It plays the part of the guard itself.
#pragma once

#include <deque>
#include <functional>
#include <memory>

#include "cli/lockctl/held_work/work.hpp"
#include "cli/lockctl/renewer/renewer_watchdog.hpp"
#include "core/client/event_loop.hpp"
#include "core/holder/command.hpp"

namespace lockctl {

class ScriptCommand : public holder::Command {
 public:
  // `on_scanned` is called after each scan that finds work.
  ScriptCommand(client::EventLoop& loop, Work& script, RenewerWatchdog& watchdog,
                const holder::KillPlan& plan, std::function<void()> on_scanned);

  // Scans the script now, because it may have ended.
  void on_exit() { step(); }

  void start(std::function<void()> on_report) override;
  void set_kill_times(const holder::KillTimes& times) override;
  void kill_now() override;
  bool flush() override { return true; }
  std::optional<holder::GuardReport> receive() override;
  void terminate_directly() override;
  holder::Exit kill_directly() override;

 private:
  void step();
  void step_after(base::Duration pause);
  void report(const holder::GuardReport& report);

  Work& script_;
  RenewerWatchdog& watchdog_;
  holder::GuardSchedule schedule_;
  std::function<void()> on_scanned_;
  std::function<void()> on_report_;
  std::unique_ptr<client::Timer> timer_;
  std::deque<holder::GuardReport> reports_;
  std::optional<base::Instant> killed_at_;
  bool is_terminated_ = false;
  bool sends_terms_ = false;  // Otherwise the watchdog does.
  bool is_stuck_ = false;
  bool is_over_ = false;
};

}  // namespace lockctl
