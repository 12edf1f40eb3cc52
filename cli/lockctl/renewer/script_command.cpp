#include "cli/lockctl/renewer/script_command.hpp"

#include <algorithm>
#include <utility>

#include "net/os/clock.hpp"

namespace lockctl {

ScriptCommand::ScriptCommand(client::EventLoop& loop, Work& script, RenewerWatchdog& watchdog,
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
  sends_terms_ = watchdog_.claim_termination();
  sends_terms_ ? script_.terminate() : script_.begin_stop();
}

holder::Exit ScriptCommand::kill_directly() {
  is_over_ = true;
  kill_and_wait(script_);
  watchdog_.dismiss();
  return {.code = 1,
          .not_permitted = script_.is_over() ? 0 : std::max<std::size_t>(script_.list().size(), 1)};
}

// A signal is reported before it is sent, because the message goes to the script's standard error.
void ScriptCommand::step() {
  if (is_over_) return;
  if (watchdog_.is_terminated()) script_.begin_stop();
  // No scan delays the first SIGKILL, and kill() scans by itself.
  const auto next = schedule_.next_due();
  if (killed_at_) {
    script_.kill();
  } else if (!is_terminated_ || !next || net::now() < *next) {
    sends_terms_ ? script_.terminate() : script_.scan();
  }
  if (script_.is_over()) {
    is_over_ = true;
    watchdog_.dismiss();
    return report(holder::Exit{script_.may_be_canceled() ? 1 : 0});
  }
  on_scanned_();
  if (killed_at_) {
    const bool is_stuck = script_.is_unstoppable() || net::now() >= *killed_at_ + Work::kStuckAfter;
    if (is_stuck && !std::exchange(is_stuck_, true))
      report(holder::Stuck{std::max<std::size_t>(script_.list().size(), 1)});
  } else if (const auto due = schedule_.take_due(net::now())) {
    if (due == holder::KillStage::kill) killed_at_ = net::now();
    report(holder::OutOfTime{*due});
    if (is_over_) return;
    if (killed_at_) script_.kill();
    if (!killed_at_ && !is_terminated_) terminate_directly();
  }
  if (!is_over_) step_after(script_.next_pause());
}

void ScriptCommand::step_after(base::Duration pause) {
  // A scan takes at most a tenth of the pause, and must not be under way when a signal is due.
  const auto due = schedule_.next_due();
  if (due && !killed_at_ && *due - net::now() < pause + pause / 5)
    pause = std::max(*due - net::now(), base::Duration(0));
  timer_->start(pause, [this] { step(); });
}

void ScriptCommand::report(const holder::GuardReport& report) {
  reports_.push_back(report);
  on_report_();
}

}  // namespace lockctl
