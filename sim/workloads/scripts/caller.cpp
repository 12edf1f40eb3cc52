#include "sim/workloads/scripts/caller.hpp"

#include <utility>

namespace sim {
namespace {

std::optional<std::int64_t> tick_of(const ScriptStart& script, const ScriptCall& call) {
  return script.tick && script.script.is_job(call) ? script.tick : std::nullopt;
}

std::optional<JobTally::Run> job_run_of(const ScriptStart& script, const ScriptCall& call,
                                        const CallObserver::Start& start) {
  const auto time = start.period ? start.period : tick_of(script, call);
  if (!time && call.job() == nullptr) return std::nullopt;
  const auto name = call.settings.full_name(call.lock().value().name);
  if (time) return JobTally::Run{{name, *time}, script.script.calendar.time_at(*time)};
  // A job without a period runs again when its result has expired, but then in its first attempt.
  return JobTally::Run{{name, 0}, Time(0), start.attempt <= 1};
}

}  // namespace

std::optional<JobTally::Job> job_of(const ScriptCall& call, std::optional<std::int64_t> tick,
                                    std::int64_t wall_millis) {
  const auto lock = call.lock();
  if (!lock || base::holds_alternative<holder::Elect>(call.call)) return std::nullopt;
  const auto name = call.settings.full_name(lock->name);
  if (const auto* job = call.job(); job != nullptr && job->schedule)
    return JobTally::Job{name, job->schedule->period_at(wall_millis / 1000).begins};
  return tick ? std::optional(JobTally::Job{name, *tick}) : std::nullopt;
}

ScriptTally::Work work_under(const ScriptStart& script, const ScriptCall& call,
                             const CallObserver::Start& start) {
  const auto options = call.lock().value();
  WorkSpan span{.names = start.token ? start.names : call.names(),
                .token = start.token,
                .is_guarded = call.stops_work_at_loss(),
                .is_detached = call.is_acquire(),
                .has_lease = options.ttl != lock::kNoExpiry || options.request.max_hold};
  span.will_expire = call.is_acquire() && call.renewed_acquire() == nullptr
                         ? span.has_lease
                         : options.request.max_hold && !base::holds_alternative<holder::Elect>(call.call);
  span.call = "lockctl";
  for (const auto& word : call.arguments) span.call += word == "--" ? "" : " " + word;
  for (const auto& wanted : options.locks) {
    if (base::holds_alternative<lock::Shared>(wanted.mode)) continue;
    const auto* counted = base::get_if<lock::Counted>(&wanted.mode);
    span.slots[call.settings.full_name(wanted.name)] = counted != nullptr ? counted->limit : 1;
  }
  return {std::move(span), start.ended_at, job_run_of(script, call, start)};
}

void start_work(const ScriptStart& script, ScriptTally::Work work, Time now) {
  auto& world = script.agent.world();
  const auto span = work.span;
  world.scripts.on_work_start(script.id, std::move(work), now);
  if (!span.token) return world.history.log(script.agent.name() + "  works without " + span.names.front());
  world.experience.on_held(span.token, script.agent.place());
  for (const auto& name : span.names) world.on_script_granted(script.agent.place(), name);
}

CallObserver::CallObserver(const ScriptStart& script, const ScriptCall& call)
    : script_(script), world_(script.agent.world()), call_(call) {
  auto& agent = script.agent;
  const auto now = agent.world_now();
  const auto job =
      job_of(call, tick_of(script, call), script.script.calendar.millis_at(agent.clock().wall()));
  // The jobs of a crontab line are expected whether or not a machine starts them.
  if (job && !script.tick) world_.scripts.jobs().expect(*job, {agent.place(), now});
  world_.scripts.on_request(script.id, call.names(), job, now);
  // A standby is meant to wait.
  if (call.lock() && !base::holds_alternative<holder::Elect>(call.call))
    wait_ = world_.experience.begin_wait(agent.place(), now);
}

void CallObserver::end_wait(Time now, bool has_result) {
  if (const auto wait = std::exchange(wait_, std::nullopt))
    world_.experience.end_wait(*wait, now, has_result);
}

void CallObserver::on_work_start(const Start& start, Time now) {
  end_wait(now, true);
  auto work = work_under(script_, call_, start);
  work_ = work.span;
  start_work(script_, std::move(work), now);
}

void CallObserver::on_work_end(bool was_killed, Time now) {
  using enum ScriptTally::Ending;
  const auto work = std::exchange(work_, std::nullopt);
  if (!work) return;
  const auto ending = was_killed ? kill : call_.work.code == 0 ? success : failure;
  world_.scripts.on_work_end(script_.id, work->names.at(0), ending, now);
  if (was_killed) return world_.history.log(script_.agent.name() + "  has killed its command");
  world_.experience.on_work_done(work->token);
}

void CallObserver::on_exit(int code, Time now) {
  on_work_end(/*was_killed=*/true, now);
  // The call may have got another caller's result.
  const bool has_result = code == 0 || (call_.job() != nullptr && code == call_.work.code);
  if (wait_ && !has_result) world_.scripts.on_give_up(script_.id, now);
  end_wait(now, has_result);
  if (const auto options = call_.lock()) {
    const auto* file = base::get_if<holder::FlockArguments>(&call_.call);
    world_.scripts.on_request_end(
        script_.id, !has_result && code != (file != nullptr ? file->conflict_code : options->timeout_code));
  }
}

}  // namespace sim
