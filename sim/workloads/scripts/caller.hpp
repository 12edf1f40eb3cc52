// The ports through which a command line starts lockctl, simulated or as a real process.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/client/agent.hpp"
#include "sim/workloads/scripts/script.hpp"

namespace sim {

// One start of a command line.
struct ScriptStart {
  Agent& agent;
  const Script& script;
  ScriptTally::Id id;
  std::optional<std::int64_t> tick;  // the time of its crontab line, in milliseconds since 1970
};

// Passes what can be seen of one call on to the figures of the run.
class CallObserver {
 public:
  CallObserver(const ScriptStart& script, const ScriptCall& call);

  struct Start {
    std::vector<std::string> names;  // with the namespace
    lock::Token token;
    std::uint32_t attempt = 0;                           // of a job
    std::optional<std::int64_t> period = {};             // of a scheduled job
    std::function<std::optional<Time>()> ended_at = {};  // as in ScriptTally::Work
  };
  // These concern the command of the call.
  void on_work_start(const Start& start, Time now);
  void on_work_end(bool was_killed, Time now);
  void on_exit(int code, Time now);

 private:
  void end_wait(Time now, bool has_result);

  const ScriptStart& script_;
  Surroundings& world_;
  const ScriptCall& call_;
  std::optional<Experience::WaitId> wait_;
  std::optional<WorkSpan> work_;
};

// Returns the work under a call that has this result, which has no token if the lock was not granted.
ScriptTally::Work work_under(const ScriptStart& script, const ScriptCall& call,
                             const CallObserver::Start& start);
// Reports that the script has begun to work.
void start_work(const ScriptStart& script, ScriptTally::Work work, Time now);

// Returns the job that a call at this time stands for, or nullopt if it is none that can be missed.
std::optional<JobTally::Job> job_of(const ScriptCall& call, std::optional<std::int64_t> tick,
                                    std::int64_t wall_millis);

// The shell of one start of a command line. It makes one call at a time.
class ScriptShell {
 public:
  struct Request {
    const Script& script;
    const ScriptCall& call;
    lock::Token token;     // the value of the call's variable; 0 if that is empty
    Duration clock_error;  // of the machine's wall clock
  };
  struct Result {
    int code = 0;
    CallObserver::Start grant =
        {};  // of `acquire`; `ended_at` returns when its renewer has stopped the script
  };
  struct Stop {
    int code = 0;
    Time at;
  };

  virtual ~ScriptShell() = default;
  virtual base::Task<Result> call(const Request& request, CallObserver& observer) = 0;
  // Returns nullopt unless a renewer has stopped the shell. Its agent is woken when that happens.
  virtual std::optional<Stop> stop() = 0;
  // Ends the shell, if it is still running.
  virtual Task exit(int code) = 0;
};

class ShellStarter {
 public:
  virtual ~ShellStarter() = default;
  virtual std::unique_ptr<ScriptShell> start_shell(Agent& agent, const Script& script) = 0;
};

}  // namespace sim
