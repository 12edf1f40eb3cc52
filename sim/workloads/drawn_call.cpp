#include "sim/workloads/drawn_call.hpp"

#include <utility>

namespace sim {

SimulatedProcess::Config draw_process(Agent& agent) {
  auto& random = agent.random();
  SimulatedProcess::Config config;
  if (random.chance(400'000)) config.settings.timeout = Duration(random.between(300'000'000, 3'000'000'000));
  config.settings.is_timeout_given = true;
  config.session_ttl = agent.session_ttl();
  config.stops_at_wind_down = true;
  config.is_quiet = random.chance(500'000);
  config.crashes_alone = true;
  return config;
}

holder::LockOptions exclusive_lock(const Agent& agent, const std::string& name) {
  holder::LockOptions options;
  options.name = name;
  options.locks = {{name}};
  options.ttl = agent.session_ttl();
  options.timeout_code = holder::kNotInTime;
  return options;
}

holder::Once draw_job(Agent& agent, const std::string& name, lock::OnFail on_fail) {
  const lock::Once defaults;
  holder::Once job;
  job.verb = "once";
  job.lock = exclusive_lock(agent, name);
  job.keep = defaults.keep;
  job.attempts = defaults.attempts;
  job.on_fail = on_fail;
  if (agent.random().chance(250'000)) job.typed.on_fail = on_fail == lock::OnFail::next ? "next" : "replay";
  return job;
}

CommandScript DrawnCommand::script(const holder::Work& work) {
  auto drawn = draw_script(agent_.random(), work.timing.ttl);
  drawn.runs_for = runs_for_;
  drawn.code = code_;
  return drawn;
}

void DrawnCommand::on_end(const holder::Work& work, SimulatedCommand& processes,
                          const holder::CommandEnd& /*end*/) {
  if (!was_stopped_for_lock(processes, work.granted)) return;
  agent_.world().history.log(agent_.name() + "  has killed its command");
  agent_.world().experience.on_command_killed({agent_.place(), agent_.world_now()});
}

// The client may crash before its result is stored.
void DrawnJob::on_end(const holder::Work& work, SimulatedCommand& processes, const holder::CommandEnd& end) {
  DrawnCommand::on_end(work, processes, end);
  if (!processes.was_started() || processes.was_stopped() || processes.code() != 0) return;
  success_ = Success{work.held.name, work.period};
  agent().world().experience.on_job_done(work.held.name, work.period, work.granted.attempt > 1,
                                         {agent().place(), agent().world_now()});
}

void DrawnJob::on_job_result(const holder::JobResult& result) {
  const auto success = std::exchange(success_, std::nullopt);
  if (!success || result.kind != holder::JobResult::Kind::stored) return;
  agent().world().experience.on_job_stored(success->name, success->period);
  if (success->period) agent().note("periods_run");
}

}  // namespace sim
