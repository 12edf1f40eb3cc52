#include "cli/lockctl/renewer/script_command.hpp"

#include <algorithm>
#include <utility>

#include "net/os/clock.hpp"

namespace lockctl {

ScriptCommand::ScriptCommand(client::EventLoop& loop, WatchedWork& script, RenewerWatchdog& watchdog,
                             const holder::KillPlan& plan, std::function<void()> on_scanned)
    : script_(script),
      watchdog_(watchdog),
      schedule_(plan.kill_after),
      on_scanned_(std::move(on_scanned)),
      timer_(loop.make_timer()) {}

void ScriptCommand::start(std::function<void()> on_report) {
  on_report_ = std::move(on_report);
  step_after({});
}

void ScriptCommand::set_kill_times(const holder::KillTimes& times) {
  if (schedule_.set_times(times)) step_after({});
}

void ScriptCommand::kill_now() {
  set_kill_times({net::now(), net::now()});
}

std::optional<holder::GuardReport> ScriptCommand::receive() {
  if (reports_.empty()) return std::nullopt;
  const auto next = reports_.front();
  reports_.pop_front();
  return next;
}

void ScriptCommand::terminate_directly() {
  is_terminated_ = true;
  watchdog_.claim_termination() ? script_.terminate() : script_.begin_stop();
}

holder::Exit ScriptCommand::kill_directly() {
  is_over_ = true;
  script_.kill_and_wait();
  watchdog_.dismiss();
  return {};
}

// A signal is reported before it is sent, because the message goes to the script's standard error.
void ScriptCommand::step() {
  if (is_over_) return;
  if (watchdog_.is_terminated()) script_.begin_stop();
  // No scan delays the first SIGKILL.
  const auto next = schedule_.next_due();
  const bool is_urgent = is_terminated_ && !is_killed_ && next && *next <= net::now();
  const auto pause = is_urgent ? WatchedWork::kStoppingScanPeriod : script_.scan();
  if (script_.is_work_over()) {
    is_over_ = true;
    watchdog_.dismiss();
    return report(holder::Exit{script_.has_failed() ? 1 : 0});
  }
  if (!is_urgent) on_scanned_();
  const auto due = schedule_.take_due(net::now());
  const bool is_kill = due == holder::KillStage::kill;
  if (due && !std::exchange(is_killed_, is_kill)) report(holder::OutOfTime{*due});
  if (is_over_) return;
  if (due == holder::KillStage::term && !is_terminated_) terminate_directly();
  if (is_kill) script_.kill();
  step_after(due ? WatchedWork::kStoppingScanPeriod : pause);
}

void ScriptCommand::step_after(base::Duration pause) {
  // A scan takes at most a tenth of the pause, and must not be under way when a signal is due.
  const auto due = schedule_.next_due();
  if (due && !is_killed_ && *due - net::now() < pause + pause / 5)
    pause = std::max(*due - net::now(), base::Duration(0));
  timer_->start(pause, [this] { step(); });
}

void ScriptCommand::report(const holder::GuardReport& report) {
  reports_.push_back(report);
  on_report_();
}

}  // namespace lockctl
