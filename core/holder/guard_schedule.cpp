#include "core/holder/guard_schedule.hpp"

#include <algorithm>

namespace holder {

using namespace std::chrono_literals;

namespace {

// The guard may learn of a stop signal only after that has ended the command.
constexpr base::Duration kWaitBeforeLeaving = 100ms;
// After a stop signal the user expects a prompt end, but a helper such as tee(1) may still be writing.
constexpr base::Duration kWaitAfterStop = 1s;
// The time for a process that has got the stop signal too.
constexpr base::Duration kWaitForShutdown = 10s;

}  // namespace

bool GuardSchedule::set_times(const KillTimes& times) {
  if (stage_ == Stage::terminating && times_ && times.kill_at > times_->kill_at) return false;
  times_ = times;
  return true;
}

void GuardSchedule::on_killed(base::Instant now) {
  was_killed_ = true;
  if (!policy_.wait) stopped_at_ = now;
}

Action GuardSchedule::on_exit(base::Instant now) {
  exited_at_ = now;
  const auto action = action_for(stage_, Event::command_exits);
  if (action == Action::linger) stage_ = Stage::lingering;
  return action;
}

// What an interrupted command leaves behind may be its work, and not a daemon.
bool GuardSchedule::leaves_running() const {
  return (policy_.leaves_running && !is_interrupted()) ||
         (spares_daemons() && leftovers_ == Leftovers::daemons);
}

base::Instant GuardSchedule::end_of_wait() const {
  if (leaves_running()) return exited_at_ + kWaitBeforeLeaving;
  if (!stopped_at_) return policy_.wait ? exited_at_ + *policy_.wait : base::kNever;
  const auto since = policy_.wait ? exited_at_ : std::max(exited_at_, *stopped_at_);
  const auto wait = policy_.wait.value_or(kWaitForShutdown);
  // A command may survive a stop signal, and exit by itself much later.
  const bool is_prompt = exited_at_ - *stopped_at_ < wait && leftovers_ != Leftovers::shutting_down;
  return since + (is_prompt ? std::min(wait, kWaitAfterStop) : wait);
}

bool GuardSchedule::may_leave(base::Instant now) const {
  return stage_ == Stage::lingering && leaves_running() && now >= next_due();
}

std::optional<Event> GuardSchedule::due_event(base::Instant now) const {
  if (times_ && now >= times_->kill_at) return Event::kill_time;
  if (times_ && now >= times_->term_at) return Event::term_time;
  return stage_ == Stage::lingering && now >= end_of_wait() ? std::optional(Event::wait_ends) : std::nullopt;
}

std::optional<KillStage> GuardSchedule::take_due(base::Instant now) {
  const auto event = due_event(now);
  const auto action = event ? action_for(stage_, *event) : Action::nothing;
  if (action == Action::nothing) return std::nullopt;
  if (stage_ != Stage::terminating) is_lock_at_risk_ = event != Event::wait_ends;
  if (action == Action::kill) return KillStage::kill;
  if (event == Event::wait_ends)
    times_ = {now, std::min(now + kill_after_, kill_at().value_or(base::kNever))};
  stage_ = Stage::terminating;
  return KillStage::term;
}

std::optional<base::Instant> GuardSchedule::next_due() const {
  if (stage_ == Stage::terminating) return kill_at();
  const auto term_at = times_ ? std::optional(times_->term_at) : std::nullopt;
  return stage_ == Stage::lingering ? std::min(end_of_wait(), term_at.value_or(base::kNever)) : term_at;
}

std::optional<base::Instant> GuardSchedule::kill_at() const {
  return times_ ? std::optional(times_->kill_at) : std::nullopt;
}

}  // namespace holder
