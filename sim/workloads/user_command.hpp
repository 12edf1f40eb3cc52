// The command that the user of a simulated lockctl has given it.
#pragma once

#include <string>

#include "core/holder/verbs/process.hpp"
#include "sim/client/agent.hpp"
#include "sim/workloads/simulated_command.hpp"

namespace sim {

// One call of lockctl may run it several times.
class UserCommand {
 public:
  virtual ~UserCommand() = default;

  // Returns how the next run behaves.
  virtual CommandScript script(const holder::Work& work) = 0;
  // The processes may have failed to start.
  virtual void on_start(const holder::Work& /*work*/, SimulatedCommand& /*processes*/) {}
  // Does what the command does in the simulated world. `has_ended` is set when lockctl sees its end.
  virtual Task run(const holder::Work& /*work*/, SimulatedCommand& /*processes*/, const bool& /*has_ended*/) {
    co_return;
  }
  virtual void on_end(const holder::Work& /*work*/, SimulatedCommand& /*processes*/,
                      const holder::CommandEnd& /*end*/) {}

  // These concern a job. The second follows lockctl's attempt to store the result.
  virtual std::string output(const holder::Work& /*work*/) { return {}; }
  virtual void on_job_result(const holder::JobResult& /*result*/) {}
};

}  // namespace sim
