// Runs a job for the caller that was granted the run, and records its outcome.
#pragma once

#include <string>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/process/guard.hpp"
#include "cli/lockctl/process/output_capture.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/process/supervisor.hpp"
#include "cli/lockctl/run/command_options.hpp"
#include "cli/lockctl/run/time_zone.hpp"

namespace lockctl {

struct Once : LockedCommand {
  lock::Millis keep{0};
  std::uint32_t attempts = 0;  // the maximum number of runs
  lock::OnFail on_fail = lock::OnFail::replay;
  std::string input;  // not compared if empty
  lock::Millis fresh{0};
  client::Zone zone = {};
  std::optional<client::Schedule> schedule = {};
  bool catch_up = false;
  std::optional<lock::Period> period = {};  // the period of the schedule that is requested now
};

class OnceRunner {
 public:
  struct Granted {
    lock::Token token;
    std::uint32_t attempt = 0;
    lock::Sequence sequence;
  };
  OnceRunner(const Global& global, const Once& once, ClusterClient& cluster, const Granted& run)
      : global_(global), once_(once), cluster_(cluster), run_(run) {}

  // Releases a run that is no longer wanted. Returns the exit code, as run() does.
  int decline();
  int run(Signals& signals, guard::Guard& guard, const cli::KillPlan& plan, OutputCapture& output);

 private:
  void drain_output(Signals& signals, OutputCapture& output);
  int conclude_run(const CommandEnd& end, const OutputCapture& output);
  void release_run();
  void end_run();
  client::Outcome finish(int code, const std::string& output, bool cut);
  int record(int code, std::string output, bool cut);
  int report_recorded(int code, const client::Outcome& outcome);

  const Global& global_;
  const Once& once_;
  ClusterClient& cluster_;
  Granted run_;
  bool signalled_ = false;  // a terminating signal has arrived
};

}  // namespace lockctl
