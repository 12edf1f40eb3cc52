#include "sim/workloads/scripts/caller.hpp"

#include <utility>

namespace sim {

std::optional<ScriptTally::Job> job_of(const ScriptCall& call, std::optional<std::int64_t> tick,
                                       std::int64_t wall_millis) {
  const auto lock = call.lock();
  if (!lock || base::holds_alternative<holder::DetachedAcquire>(call.call) ||
      base::holds_alternative<holder::Elect>(call.call))
    return std::nullopt;
  const auto name = call.settings.full_name(lock->name);
  if (const auto* job = call.job(); job != nullptr && job->schedule)
    return ScriptTally::Job{name, job->schedule->period_at(wall_millis / 1000).begins};
  return tick ? std::optional(ScriptTally::Job{name, *tick}) : std::nullopt;
}

CallObserver::CallObserver(Agent& agent, ScriptTally::Id script, const ScriptCall& call,
                           std::optional<std::int64_t> tick, std::int64_t wall_millis)
    : world_(agent.world()),
      place_(agent.place()),
      name_(agent.name()),
      script_(script),
      call_(call),
      tick_(tick) {
  const auto now = agent.world_now();
  if (const auto job = job_of(call, tick, wall_millis)) {
    // The jobs of a crontab line are expected whether or not a machine starts them.
    if (!tick) world_.scripts.expect_job(*job, {place_, now});
    world_.scripts.on_job_requested(script, *job);
  }
  world_.scripts.on_request(script, call.names());
  // A standby is meant to wait.
  if (call.lock() && !base::holds_alternative<holder::Elect>(call.call))
    wait_ = world_.experience.begin_wait(place_, now);
  if (const auto name = call.released_name())
    world_.scripts.on_work_end(script, *name, /*was_killed=*/false, now);
}

void CallObserver::end_wait(Time now, bool has_result) {
  if (const auto wait = std::exchange(wait_, std::nullopt))
    world_.experience.end_wait(*wait, now, has_result);
}

void CallObserver::on_work_start(Start start, Time now) {
  end_wait(now, true);
  on_granted(start, now);
  work_ = std::move(start);
}

void CallObserver::on_granted(const Start& start, Time now) {
  world_.experience.on_held(start.token, place_);
  ScriptTally::Work work{start.names, start.token, {}, call_.stops_work_at_loss(), start.ended_at};
  const auto options = call_.lock().value();
  for (const auto& wanted : options.locks) {
    if (base::holds_alternative<lock::Shared>(wanted.mode)) continue;
    const auto* counted = base::get_if<lock::Counted>(&wanted.mode);
    work.slots[call_.settings.full_name(wanted.name)] = counted != nullptr ? counted->limit : 1;
  }
  world_.scripts.on_work_start(script_, std::move(work), now);
  for (const auto& name : start.names) world_.on_script_granted(place_, name);
}

void CallObserver::on_work_end(bool was_killed, Time now) {
  const auto work = std::exchange(work_, std::nullopt);
  if (!work) return;
  world_.scripts.on_work_end(script_, work->names.at(0), was_killed, now);
  if (was_killed) world_.history.log(name_ + "  has killed its command");
  if (!was_killed) world_.experience.on_work_done(work->token);
  const auto time = work->period ? work->period : tick_;
  if (was_killed || call_.work.code != 0 || (!time && call_.job() == nullptr)) return;
  // A job without a period runs again when its result has expired, but then in its first attempt.
  const auto name = call_.settings.full_name(call_.lock().value().name);
  world_.scripts.on_job_done(script_, {name, time.value_or(0)}, !time && work->attempt <= 1, now);
}

void CallObserver::on_exit(int code, lock::Token token, Time now,
                           std::function<std::optional<Time>()> stopped_at) {
  on_work_end(/*was_killed=*/true, now);
  // The call may have got another caller's result.
  const bool has_result = code == 0 || (call_.job() != nullptr && code == call_.work.code);
  if (wait_ && !has_result) world_.scripts.on_give_up(script_, now);
  end_wait(now, has_result);
  if (const auto options = call_.lock()) {
    const auto* file = base::get_if<holder::FlockArguments>(&call_.call);
    world_.scripts.on_request_end(
        script_, !has_result && code != (file != nullptr ? file->conflict_code : options->timeout_code));
  }
  if (token && base::holds_alternative<holder::DetachedAcquire>(call_.call))
    on_granted({.names = call_.names(), .token = token, .ended_at = std::move(stopped_at)}, now);
}

}  // namespace sim
