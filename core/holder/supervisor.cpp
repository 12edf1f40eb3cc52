#include "core/holder/supervisor.hpp"

#include <algorithm>
#include <utility>

#include "core/base/overload.hpp"

namespace holder {

using namespace std::chrono_literals;

Supervisor::Supervisor(client::EventLoop& loop, Command& command, Lease lease, const Config& config,
                       OnNotice on_notice)
    : loop_(loop),
      command_(command),
      lease_(std::move(lease)),
      config_(config),
      notify_(std::move(on_notice)),
      timer_(loop.make_timer()) {}

void Supervisor::start(std::function<void(const CommandEnd&)> done) {
  watch(std::move(done));
  if (!is_over_ && (!end_.lost || config_.warn_when_lost)) return start_command();
  end_.lost = is_over_ = true;
  finish_if_over();
}

void Supervisor::adopt(std::function<void(const CommandEnd&)> done) {
  start_command();
  watch(std::move(done));
  finish_if_over();
}

void Supervisor::watch(std::function<void(const CommandEnd&)> done) {
  done_ = std::move(done);
  if (config_.warn_when_lost) {
    const auto on_notice = [this](const Notice& notice) { on_warning(notice); };
    return warnings_.emplace(loop_, lease_, config_.ttl, config_.plan, on_notice).start();
  }
  if (lease_.on_taken) lease_.on_taken([this](const std::string& why) { on_taken(why); });
  watch_lease();
}

void Supervisor::start_command() {
  command_.start(lifeline_.guard([this] {
    receive();
    finish_if_over();
  }));
}

void Supervisor::on_renewal() {
  if (is_over_) return;
  check_lease();
  finish_if_over();
}

bool Supervisor::on_signal(Event signal) {
  const auto action = action_for(lingering_ ? Stage::lingering : Stage::running, signal);
  end_.was_stopped = end_.was_stopped || action == Action::stop;
  end_.interrupted = end_.interrupted || action == Action::stop || action == Action::interrupt;
  return action != Action::nothing;
}

bool Supervisor::abandon() {
  if (end_.lost && !config_.warn_when_lost) return false;
  is_over_ = true;
  done_ = nullptr;
  stop_watching();
  return true;
}

void Supervisor::stop_watching() {
  timer_->cancel();
  if (warnings_) warnings_->stop();
  if (lease_.on_taken) lease_.on_taken(nullptr);
}

void Supervisor::finish_if_over() {
  if (!is_over_ || !done_) return;
  stop_watching();
  std::exchange(done_, nullptr)(end_);
}

void Supervisor::on_warning(const Notice& notice) {
  using Kind = Notice::Kind;
  const auto kind = notice.kind;
  end_.over_max = end_.over_max || (!end_.lost && kind == Kind::max_hold_reached);
  end_.lost = end_.lost || kind == Kind::taken || kind == Kind::session_expired ||
              kind == Kind::lease_expired || kind == Kind::max_hold_reached;
  notify_(notice);
}

// The command gets its grace period, but no more of the lease than it had.
void Supervisor::on_taken(const std::string& why) {
  if (std::exchange(end_.lost, true)) return;
  notify_({Notice::Kind::taken, why});
  if (!sent_deadline_) return;
  is_taken_ = true;
  const auto now = loop_.now();
  if (lease_.report_work) next_report_ = now;
  const auto latest = config_.plan.at(*sent_deadline_).kill_at;
  command_.set_kill_times({now, std::min(now + config_.plan.kill_after, latest)});
}

void Supervisor::watch_lease() {
  check_lease();
  if (is_over_) return;
  if (loop_.now() >= next_report_) report_work();
  timer_->start(until_next_check(), [this] {
    watch_lease();
    finish_if_over();
  });
}

// Any other reply means that the block has ended, or that the cluster cannot extend it.
void Supervisor::report_work() {
  next_report_ = base::kNever;
  lease_.report_work(lifeline_.guard([this, begun = loop_.now()](const client::Finished& finished) {
    blocked_until_ = std::max(blocked_until_, finished.holds_until.value_or(Instant()));
    if (finished.holds_until || !has_reply(finished.outcome)) next_report_ = begun + config_.ttl / 3;
  }));
}

void Supervisor::check_lease() {
  const auto deadline = lease_.deadline();
  if (!deadline) end_.session_expired = true;
  if (warnings_) return warnings_->check();
  if (!deadline) {
    if (!std::exchange(end_.lost, true)) {
      notify_({Notice::Kind::session_expired});
      command_.kill_now();
    }
    if (sent_deadline_) backstop();
    return;
  }
  // A renewal does not postpone the kill after SIGTERM. The guard knows only of the signals that it has sent.
  const bool is_too_late = is_taken_ || (is_terminated_ && !waits_for_stuck_ && deadline > sent_deadline_);
  if (deadline != sent_deadline_ && !is_too_late && (waits_for_stuck_ || command_.flush())) {
    sent_deadline_ = deadline;
    if (!waits_for_stuck_) command_.set_kill_times(config_.plan.at(*deadline));
  }
  backstop();
}

Duration Supervisor::until_next_check() const {
  const auto pause = check_period(config_.ttl);
  return sent_deadline_ ? std::clamp<Duration>(next_backstop() - loop_.now(), 1ms, pause) : pause;
}

Instant Supervisor::next_backstop() const {
  const auto deadline = waits_for_stuck_ ? std::max(*sent_deadline_, blocked_until_) : *sent_deadline_;
  const auto [term_at, kill_at] = config_.plan.at(deadline);
  if (guard_acts_) return kill_at + config_.plan.margin / 4;
  return is_terminated_ ? kill_at : term_at + config_.plan.kill_after / 4;
}

// Covers for a guard that is stopped or starved. If it has not reported in time that it is acting, this
// object does its work. If it has, this object kills a quarter of the margin after it.
void Supervisor::backstop() {
  receive();
  while (!is_over_ && loop_.now() >= next_backstop()) {
    if (guard_acts_ || is_terminated_) return kill_without_guard();
    is_terminated_ = true;
    // The command may exit before the guard runs again, and the guard then reports an ordinary exit.
    if (!waits_for_stuck_) announce_termination();
    command_.terminate_directly();
  }
}

void Supervisor::receive() {
  while (!is_over_) {
    const auto report = command_.receive();
    if (!report) return;
    base::visit(base::Overload{[&](const NotStarted& failure) {
                                 end_.exec_error = failure.error;
                                 is_over_ = true;
                               },
                               [&](const Stuck& stuck) {
                                 waits_for_stuck_ = true;
                                 notify_({Notice::Kind::stuck, {}, stuck.processes});
                               },
                               [&](const OutOfTime& late) { on_out_of_time(late.how); },
                               [&](const Lingering& lingering) { lingering_ = lingering; },
                               [&](const Exit& exit) {
                                 set_exit(exit);
                                 // The lease may have been lost since the last check.
                                 check_lease();
                               },
                               [&](GuardGone) { kill_without_guard(); }},
                *report);
  }
}

// A command that has finished keeps its result at the maximum hold time, as at the end of the leftover wait.
void Supervisor::announce_termination() {
  is_wait_cut_ = is_wait_cut_ || (lingering_ && !end_.lost && is_at_max_hold());
  if (is_wait_cut_ || std::exchange(end_.lost, true)) return;
  end_.over_max = is_at_max_hold();
  notify_({end_.over_max ? Notice::Kind::terminating_for_max_hold : Notice::Kind::terminating_for_lease});
}

void Supervisor::on_out_of_time(KillStage stage) {
  guard_acts_ = true;
  announce_termination();
  if (stage == KillStage::kill) notify_({Notice::Kind::killed});
}

void Supervisor::kill_without_guard() {
  const bool is_unreported = !end_.lost || (is_terminated_ && !guard_acts_);
  if (is_unreported && sent_deadline_ && loop_.now() >= config_.plan.at(*sent_deadline_).kill_at)
    on_out_of_time(KillStage::kill);
  if (!end_.lost && !is_wait_cut_) notify_({Notice::Kind::guard_killed});
  const auto exit = command_.kill_directly();
  end_.has_survivors = end_.lost && exit.not_permitted + exit.stuck > 0;
  set_exit(exit);
}

// If the watchdog or this object has killed the leftovers, `exit` knows neither them nor the command.
void Supervisor::set_exit(const Exit& exit) {
  end_.exit = exit;
  is_over_ = true;
  if (!is_wait_cut_) return;
  end_.exit.code = lingering_->code;
  end_.exit.signal = lingering_->signal;
  if (exit.left_behind.processes == 0) end_.exit.left_behind = {1, "a process"};
}

}  // namespace holder
