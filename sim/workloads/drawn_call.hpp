// What the programs draw for a call of lockctl, and the command that they give it.
#pragma once

#include <optional>
#include <string>

#include "sim/workloads/simulated_process.hpp"

namespace sim {

// Draws --timeout and -q. All sessions get the lease of the client, and a crash spares the command.
SimulatedProcess::Config draw_process(Agent& agent);
// Returns the options for one exclusive name with the lease of the client, and a wait without a limit.
holder::LockOptions exclusive_lock(const Agent& agent, const std::string& name);
// Returns the default options of a job. Some callers have an explicit --on-fail.
holder::Once draw_job(Agent& agent, const std::string& name, lock::OnFail on_fail);

// A command that may misbehave in all ways of draw_script(). It adds to the measurements of the run.
class DrawnCommand : public UserCommand {
 public:
  // Without `runs_for`, run() must end the command.
  DrawnCommand(Agent& agent, std::optional<Duration> runs_for, int code = 0)
      : agent_(agent), runs_for_(runs_for), code_(code) {}

  CommandScript script(const holder::Work& work) override;
  void on_end(const holder::Work& work, SimulatedCommand& processes, const holder::CommandEnd& end) override;

 protected:
  Agent& agent() const { return agent_; }

 private:
  Agent& agent_;
  std::optional<Duration> runs_for_;
  int code_;
};

// The same for `once`.
class DrawnJob : public DrawnCommand {
 public:
  using DrawnCommand::DrawnCommand;

  void on_end(const holder::Work& work, SimulatedCommand& processes, const holder::CommandEnd& end) override;
  void on_job_result(const holder::JobResult& result) override;

 private:
  // The run that has succeeded, until lockctl has tried to store its result.
  struct Success {
    std::string name;
    std::optional<std::int64_t> period;
  };
  std::optional<Success> success_;
};

}  // namespace sim
