// The program of a client that has a command line: it starts the line once, repeatedly or by a crontab line.
// Each start is a process of its own, because cron does not wait for the last one.
#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "sim/workloads/programs.hpp"
#include "sim/workloads/scripts/acquired_work.hpp"
#include "sim/workloads/scripts/simulated_lockctl.hpp"

namespace sim {
namespace {

class ScriptProcess : public Program {
 public:
  // It sets `has_exited`, because a renewer may outlive it.
  ScriptProcess(const Script& script, std::optional<std::int64_t> tick, bool& has_exited)
      : script_(script), is_service_(script.is_service()), tick_(tick), has_exited_(has_exited) {}

  bool is_service() const override { return is_service_; }

  Task run(Agent& agent) override {
    auto& world = agent.world();
    // A line that repeats without a pause must let time pass.
    co_await agent.sleep(std::chrono::milliseconds(1));
    const auto id = world.scripts.on_start(agent.place(), script_.line, is_service_, agent.world_now());
    work_.emplace(start_.emplace(ScriptStart{agent, script_, id, tick_}));
    world.work.begin(agent.place(), agent.world_now());
    world.history.log(agent.name() + "  starts `" + script_.line + "`");
    shell_ =
        world.shells != nullptr ? world.shells->start_shell(agent, script_) : start_simulated_shell(agent);
    int code = co_await run_steps(agent);
    // As in dash, SIGTERM ends the shell without its trap.
    if (trap_ != nullptr && !shell_->stop()) co_await run_call(agent, *trap_);
    if (const auto stop = shell_->stop()) {
      code = stop->code;
      world.scripts.on_stop(id, stop->at);
      world.history.log(agent.name() + "  was stopped by its renewer");
    } else {
      for (const auto token : renewed_) world.experience.on_work_done(token);
    }
    world.scripts.on_exit(id, code, work_->has_succeeded(), agent.world_now());
    world.work.end(agent.place(), agent.world_now());
    world.history.log(agent.name() + "  exits with " + std::to_string(code));
    co_await shell_->exit(code);
    has_exited_ = true;
  }

 private:
  base::Task<int> run_steps(Agent& agent) {
    int code = 0;
    for (const auto& step : script_.steps) {
      if (shell_->stop()) break;
      const bool runs =
          step.when != (code == 0 ? ScriptStep::When::after_failure : ScriptStep::When::after_success);
      work_->before_step(step, runs);
      if (!runs) continue;
      if (const auto* exit = base::get_if<ScriptExit>(&step.what)) {
        if (exit->code) work_->after_command(*exit->code);
        co_return exit->code.value_or(code);
      }
      agent.world().scripts.on_step(start_->id, step.is_endless(), agent.world_now());
      code = co_await run_step(agent, step);
    }
    co_return code;
  }

  base::Task<int> run_step(Agent& agent, const ScriptStep& step) {
    if (const auto* trap = base::get_if<ScriptTrap>(&step.what)) {
      trap_ = &trap->call;
      co_return 0;
    }
    const auto* work = base::get_if<ScriptWork>(&step.what);
    if (work == nullptr) co_return co_await run_call(agent, base::get<ScriptCall>(step.what));
    Agent::Until over;
    over.time = work->takes;
    over.condition = [this] { return shell_->stop().has_value(); };
    co_await agent.until(over);
    work_->after_command(work->code);
    co_return work->code;
  }

  base::Task<int> run_call(Agent& agent, const ScriptCall& call) {
    work_->before_call(call);
    CallObserver observer(*start_, call);
    const ScriptShell::Request request{script_, call, tokens_[call.token_variable],
                                       agent.clock().wall_offset()};
    const auto result = co_await shell_->call(request, observer);
    observer.on_exit(result.code, agent.world_now());
    work_->after_call(call, result);
    const auto token = result.grant.token;
    if (!call.sets_variable.empty()) tokens_[call.sets_variable] = token;
    if (token && call.renewed_acquire() != nullptr) renewed_.push_back(token);
    co_return result.code;
  }

  const Script& script_;
  bool is_service_;
  std::optional<std::int64_t> tick_;
  bool& has_exited_;
  std::optional<ScriptStart> start_;
  std::optional<AcquiredWork> work_;
  std::unique_ptr<ScriptShell> shell_;
  std::map<std::string, lock::Token> tokens_;
  std::vector<lock::Token> renewed_;  // Their releases may fail after the script, which is no loss.
  const ScriptCall* trap_ = nullptr;
};

class CommandLine : public Program {
 public:
  explicit CommandLine(const ProgramTuning& tuning) : tuning_(tuning), script_(*tuning_.script) {}

  Task run(Agent& agent) override {
    if (!first_start_) prepare(agent);
    if (script_.cron) co_return co_await follow_crontab(agent);
    // A machine that restarts does not run its one command again.
    if (has_started_ && !script_.repeat_ns) co_return;
    agent.world().work.add_due(agent.place(), *first_start_);
    while (agent.world_now() < *first_start_) co_await agent.sleep(*first_start_ - agent.world_now());
    co_await await_cluster(agent);
    while (!std::exchange(has_started_, true) || (script_.repeat_ns && !agent.winding_down())) {
      has_exited_ = false;
      agent.spawn(std::make_unique<ScriptProcess>(script_, std::nullopt, has_exited_));
      Agent::Until exited;
      exited.condition = [this, &agent, is_service = script_.is_service()] {
        return has_exited_ || (is_service && agent.winding_down());
      };
      co_await agent.until(exited);
      if (!script_.repeat_ns) break;
      const Duration pause(script_.repeat_ns->sample(agent.random()));
      expect_start(agent, pause);
      co_await agent.rest(pause);
    }
  }

 private:
  // Machines never start at the same instant, and cron starts its jobs up to a second late.
  Distribution own_offset() const {
    constexpr std::int64_t kMillisecond = 1'000'000;
    return script_.offset_ns.value_or(Distribution::uniform(0, (script_.cron ? 1000 : 20) * kMillisecond));
  }

  // A fault that keeps the line from starting has met its work.
  void expect_start(Agent& agent, Duration in) const {
    const auto due = agent.world_now() + in;
    if (due < tuning_.timeline_end) agent.world().work.add_due(agent.place(), due);
  }

  void prepare(Agent& agent) {
    agent.world().experience.ignore_waits_of_requests(agent.place());
    const auto machine_offset = agent.clock().wall_offset();
    agent.clock().step_wall(Duration(tuning_.clock_error_ns.sample(agent.random())));
    first_start_ = tuning_.begin + Duration(own_offset().sample(agent.random())) +
                   (script_.offset_ns ? Duration(0) : tuning_.shared_offset);
    script_.cron ? expect_jobs(agent, machine_offset)
                 : agent.world().scripts.on_activity(agent.place(), *first_start_);
    for (const auto* call : script_.calls()) {
      if (script_.recurs() && call->lock() && call->lock()->any == 0)
        agent.world().scripts.add_recurring(call->names());
      if (script_.repeat_ns && call->job() != nullptr && call->job()->schedule) expect_periods(agent, *call);
    }
  }

  // A line that repeats is meant to run each period that lies within the timeline.
  void expect_periods(Agent& agent, const ScriptCall& call) const {
    const auto& schedule = call.job()->schedule.value();
    for (auto start = schedule.next(script_.calendar.millis_at(*first_start_) / 1000);
         time_of(schedule.next(start)) <= tuning_.timeline_end; start = schedule.next(start))
      agent.world().scripts.jobs().expect(job_of(call, std::nullopt, start * 1000).value(),
                                          {kNobody, time_of(start)});
  }

  Time time_of(client::WallSeconds wall) const { return std::chrono::seconds(wall - script_.calendar.start); }
  // Returns the first time of the crontab line at or after `time`.
  client::WallSeconds tick_from(Time time) const {
    return script_.cron->next(script_.calendar.start + std::chrono::ceil<std::chrono::seconds>(time).count() -
                              1);
  }

  // A job is expected only if every machine would start it within the timeline.
  void expect_jobs(Agent& agent, Duration machine_offset) const {
    const auto earliest = std::max(Duration(0), machine_offset + Duration(tuning_.clock_error_ns.greatest()));
    const auto latest = Duration(own_offset().greatest() - tuning_.clock_error_ns.least()) - machine_offset;
    for (auto tick = tick_from(tuning_.begin + earliest); time_of(tick) + latest < tuning_.timeline_end;
         tick = script_.cron->next(tick)) {
      for (const auto& step : script_.steps) {
        const auto* call = base::get_if<ScriptCall>(&step.what);
        if (call == nullptr || step.when == ScriptStep::When::after_failure || !script_.is_job(*call))
          continue;
        if (const auto job = job_of(*call, tick * 1000, tick * 1000))
          agent.world().scripts.jobs().expect(*job, {kNobody, time_of(tick)});
      }
    }
  }

  // Like Vixie cron, it repeats a time only if the minute or the hour is a wildcard.
  bool repeats_after_step_back() const {
    const auto& text = script_.cron->text();
    const auto hour = text.find_first_not_of(' ', text.find(' '));
    return hour == std::string::npos || text.starts_with('*') || text[hour] == '*';
  }

  // Cron reads the wall clock once a minute. Of the times that a step has skipped, it starts the first.
  Task follow_crontab(Agent& agent) {
    const auto& clock = agent.clock();
    auto tick = tick_from(clock.wall() + std::max(Duration(0), tuning_.begin - agent.world_now()));
    for (; !agent.winding_down(); tick = std::max(script_.cron->next(tick), tick_from(clock.wall()))) {
      const Duration late(own_offset().sample(agent.random()));
      expect_start(agent, time_of(tick) + late - clock.wall());
      while (clock.wall() < time_of(tick) + late && !agent.winding_down()) {
        const auto left = time_of(tick) + late - clock.wall();
        const auto offset = clock.wall_offset();
        co_await agent.rest(std::min(left, Duration(std::chrono::minutes(1))));
        if (clock.wall_offset() < offset && repeats_after_step_back())
          tick = std::min(tick, tick_from(clock.wall() - late));
      }
      co_await await_cluster(agent);
      if (!agent.winding_down())
        agent.spawn(std::make_unique<ScriptProcess>(script_, tick * 1000, has_exited_));
    }
  }

  static Task await_cluster(Agent& agent) {
    while (agent.world().experience.is_starting(agent.world_now()))
      co_await agent.sleep(std::chrono::milliseconds(10));
  }

  const ProgramTuning tuning_;
  const Script& script_;
  std::optional<Time> first_start_;
  bool has_started_ = false;
  bool has_exited_ = false;  // the last start, unless cron starts the line
};

}  // namespace

std::unique_ptr<Program> make_command_line(const ProgramTuning& tuning) {
  return std::make_unique<CommandLine>(tuning);
}

}  // namespace sim
