// lockctl elect: waits for the lock, runs the command while it is held, and starts over when it is lost.
#include <unistd.h>

#include "cli/lockctl/args/call_action.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/command_options.hpp"
#include "cli/lockctl/run/local_process.hpp"
#include "cli/lockctl/run/name_hints.hpp"
#include "cli/lockctl/run/verbs.hpp"
#include "core/holder/verbs/run.hpp"

namespace lockctl {
namespace {

constexpr const char* kElectHelp = R"(
Run the same command line on several machines for leader election: one acquires the lock NAME and
runs the command, and the others wait as standbys.

If the lock is lost, the command and all its descendants are stopped before another machine starts
it, and lockctl waits for the lock again. When the command and all its descendants have ended,
including daemons, lockctl releases the lock and exits with the command's code. If the command
fails, what it has left is stopped. Without -w, lockctl keeps retrying while the cluster is
unreachable.

After SIGTERM or SIGINT, lockctl never waits for the lock again. Without a terminal, a standby
survives SIGHUP, SIGUSR1 and SIGUSR2, so a service can be reloaded on all machines.

Examples:
  # Run one scheduler; start this on every machine that can take over
  lockctl elect scheduler -- ./scheduler

  # Fail over within about five seconds after a crash
  lockctl elect -t 5s scheduler -- ./scheduler

  # Send signals only to the daemon, which stops its own workers
  lockctl elect --kill-mode mixed queue -- ./worker-pool

  # Keep one worker running for each member of a pool; LOCKD_LOCK names it
  lockctl elect --pool shards -- ./worker

Exit codes:
  As for `lockctl run`, except that a lost lock starts a new election instead of exiting with 122,
  unless lockctl has received SIGTERM or SIGINT.

Environment:
  The command gets the same variables as under `lockctl run`.)";

// On a terminal, SIGHUP means that the user has gone.
bool has_terminal() {
  return ::isatty(STDIN_FILENO) == 1 || stderr_is_terminal();
}

int elect(const Global& global, LockedCommand command) {
  if (!has_terminal()) {
    command.lock.stage = holder::Stage::standby;
    survive_reload_signals();
  }
  print_name_hints(global, command.lock);
  LocalProcess process(global);
  return holder::elect(process, global, command).run();
}

struct ElectFlags {
  LockedCommandFlags run;

  void declare(Flags& flags) {
    run.lock.declare_exclusive_or_pool(flags, LockedCommandFlags::kTtlAbout);
    // The next campaign would start a second daemon beside the one that was left.
    run.may_leave_running = false;
    run.declare(flags);
  }
  Action read(const Global& global) const {
    auto command = run.read("elect", global, "an election");
    command.leftovers.waits_for_daemons = true;
    return action_with_call(holder::Elect{command}, [global, command] { return elect(global, command); });
  }
};

}  // namespace

Verb elect_verb() {
  return {.name = "elect",
          .about = "Run a command on one machine at a time, with failover",
          .help = kElectHelp,
          .declare = declare<ElectFlags>,
          .names_lock = true};
}

}  // namespace lockctl
