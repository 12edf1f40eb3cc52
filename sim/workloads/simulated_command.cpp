#include "sim/workloads/simulated_command.hpp"

#include <algorithm>
#include <utility>

namespace sim {

constexpr int kSigKill = 9;

CommandScript draw_script(RandomStream& random, Duration ttl) {
  using Fault = CommandScript::Fault;
  const auto up_to = [&](Duration longest) { return Duration(random.between(0, longest.count())); };
  CommandScript script;
  script.can_start = !random.chance(20'000);
  script.term_delay = up_to(ttl / 4);
  if (random.chance(400'000)) script.term_delay.reset();
  if (random.chance(300'000)) script.term_code = 0;
  if (random.chance(100'000)) script.leftover = up_to(ttl / 2);
  if (script.leftover && script.leftover->count() % 2 == 0) script.leftover_policy.wait = ttl / 4;
  script.is_killed = script.term_delay && script.term_delay->count() % 16 == 1;
  if (!random.chance(150'000)) return script;
  constexpr Fault kFaults[] = {Fault::guard_starves, Fault::guard_and_watchdog_starve,
                               Fault::guard_is_killed};
  script.fault = kFaults[random.below(3)];
  script.fault_after = up_to(ttl / 2);
  script.starves_for = up_to(std::min<Duration>(2 * ttl, std::chrono::seconds(3)));
  return script;
}

void SimulatedCommand::start(std::function<void()> on_report) {
  on_report_ = std::move(on_report);
  advance();
  if (!schedule_.may_start(now_)) {
    reports_.emplace_back(holder::OutOfTime{holder::KillStage::kill});
    finish(holder::GuardGone{});
  } else if (!script_.can_start) {
    constexpr int kNoSuchFile = 2;
    finish(holder::NotStarted{kNoSuchFile});
  } else {
    was_started_ = is_alive_ = true;
    exit_.code = script_.code;
    if (script_.runs_for) exits_at_ = now_ + *script_.runs_for;
    if (script_.fault != CommandScript::Fault::none) fault_at_ = now_ + script_.fault_after;
  }
  notify_lockctl();
}

void SimulatedCommand::send(const Message& message) {
  advance();
  to_guard_.push_back(message);
  step();
  notify_lockctl();
}

std::optional<holder::GuardReport> SimulatedCommand::receive() {
  advance();
  if (reports_.empty()) return std::nullopt;
  const auto report = reports_.front();
  reports_.pop_front();
  return report;
}

void SimulatedCommand::terminate_directly() {
  advance();
  stop_with_term();
  notify_lockctl();
}

holder::Exit SimulatedCommand::kill_directly() {
  advance();
  was_stopped_ = was_stopped_ || is_alive_;
  kill_all();
  guard_has_ended_ = true;
  return exit_;
}

void SimulatedCommand::exit(int code) {
  advance();
  if (!is_alive_ || was_stopped_) return;
  exit_.code = code;
  exits_at_ = now_;
  notify_lockctl();
}

void SimulatedCommand::interrupt() {
  advance();
  deliver_term();
  notify_lockctl();
}

bool SimulatedCommand::is_running() {
  advance();
  return is_alive_ || leftover_ends_at_;
}

void SimulatedCommand::advance() {
  const auto now = clock_.now();
  for (auto next = next_event(); next && *next <= now; next = next_event()) {
    const auto at = after_pause(*next);
    was_delayed_ = was_delayed_ || at != *next;
    if (at > now) break;
    // After a pause the command races with its guard, and cannot count on winning.
    if (at != *next) exits_at_ = std::max(exits_at_, at + std::chrono::milliseconds(1));
    now_ = std::max(now_, at);
    step();
  }
  now_ = now;
}

Instant SimulatedCommand::after_pause(Instant at) const {
  if (!script_.runs_from) return at;
  const auto time = clock_.when(at), resumed = script_.runs_from(time);
  return resumed == time ? at : resumed == Time::max() ? base::kNever : clock_.at(resumed);
}

void SimulatedCommand::notify_lockctl() {
  if (!timer_ || !on_report_) return;
  const auto next = reports_.empty() ? next_event() : now_;
  if (!next) return timer_->cancel();
  timer_->start(*next - clock_.now(), [this] {
    advance();
    on_report_();
    // A supervisor that leaves a report unread has given up the command.
    if (!guard_has_ended_ && reports_.empty()) notify_lockctl();
  });
}

bool SimulatedCommand::guard_starves(Instant at) const {
  return script_.fault != CommandScript::Fault::guard_is_killed && at >= fault_at_ &&
         at - fault_at_ < script_.starves_for;
}

std::optional<Instant> SimulatedCommand::watchdog_due() const {
  const auto kill_at = schedule_.kill_at();
  if (!kill_at || script_.fault != CommandScript::Fault::guard_starves) return std::nullopt;
  return *kill_at + plan_.watchdog_delay();
}

std::optional<Instant> SimulatedCommand::next_event() const {
  if (!was_started_ || guard_has_ended_) return std::nullopt;
  auto next = leftover_ends_at_.value_or(is_alive_ ? exits_at_ : base::kNever);
  if (fault_at_ > now_ || script_.fault == CommandScript::Fault::guard_is_killed)
    next = std::min(next, fault_at_);
  if (guard_starves(now_)) {
    next = std::min({next, fault_at_ + script_.starves_for, watchdog_due().value_or(next)});
  } else {
    next = std::min(next, schedule_.next_due().value_or(next));
  }
  return next == base::kNever ? std::nullopt : std::optional(next);
}

void SimulatedCommand::step() {
  if (guard_has_ended_) return;
  if (is_alive_ && exits_at_ <= now_) {
    is_alive_ = false;
    if (script_.is_killed) exit_ = {128 + kSigKill, kSigKill};
    if (script_.leftover) leftover_ends_at_ = now_ + *script_.leftover;
  }
  if (leftover_ends_at_ && *leftover_ends_at_ <= now_) leftover_ends_at_.reset();
  if (was_started_ && !is_alive_ && !leftover_ends_at_ && !ended_at_) ended_at_ = now_;
  if (script_.fault == CommandScript::Fault::guard_is_killed && fault_at_ <= now_) {
    kill_all();
    return finish(holder::GuardGone{});
  }
  if (!guard_starves(now_)) return run_guard();
  if (const auto due = watchdog_due(); !due || *due > now_) return;
  was_stopped_ = was_stopped_ || is_alive_;
  kill_all();
  reports_.emplace_back(holder::OutOfTime{holder::KillStage::kill});
  finish(exit_);
}

void SimulatedCommand::run_guard() {
  bool kills = false;
  for (const auto& message : std::exchange(to_guard_, {})) {
    if (message && schedule_.set_times(*message)) term_at_ = message->term_at;
    kills = kills || !message;
  }
  if (!was_started_) return;
  if (!is_alive_ && !std::exchange(is_reaped_, true) && leftover_ends_at_) {
    const auto wait = script_.leftover_policy.wait;
    leftover_may_work_until_ = wait ? now_ + *wait : base::kNever;
    if (schedule_.on_exit(now_) == holder::Action::linger)
      reports_.emplace_back(holder::Lingering{exit_.code, exit_.signal});
  }
  const bool was_lingering = schedule_.stage() == holder::Stage::lingering;
  const auto due = ended_at_ || kills ? std::nullopt : schedule_.take_due(now_);
  const bool cuts_leftover = due && was_lingering && schedule_.is_lock_at_risk();
  was_leftover_cut_ = was_leftover_cut_ || cuts_leftover;
  if (due && (is_alive_ || cuts_leftover)) reports_.emplace_back(holder::OutOfTime{*due});
  if (due && !is_alive_) {
    exit_.left_behind = {1, "leftover"};
    was_leftover_hurried_ =
        was_leftover_hurried_ || (now_ < leftover_may_work_until_ && (!term_at_ || now_ < term_at_));
  }
  if (due == holder::KillStage::term) stop_with_term();
  if (!ended_at_ && !kills && due != holder::KillStage::kill) return;
  was_stopped_ = was_stopped_ || is_alive_;
  kill_all();
  finish(exit_);
}

void SimulatedCommand::stop_with_term() {
  was_stopped_ = was_stopped_ || is_alive_;
  deliver_term();
}

void SimulatedCommand::deliver_term() {
  if (!is_alive_ || !script_.term_delay || exits_at_ <= now_ + *script_.term_delay) return;
  exits_at_ = now_ + *script_.term_delay;
  exit_.code = script_.term_code;
}

void SimulatedCommand::kill_all() {
  if (std::exchange(is_alive_, false)) exit_ = {128 + kSigKill, kSigKill};
  leftover_ends_at_.reset();
  if (!ended_at_) ended_at_ = now_;
}

void SimulatedCommand::finish(const holder::GuardReport& report) {
  reports_.push_back(report);
  guard_has_ended_ = true;
}

}  // namespace sim
