// lockctl elect: waits for the lock, runs the command while it is held, and starts over when it is lost.
#include <algorithm>
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/run_locked.hpp"
#include "cli/lockctl/run/verbs.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr const char* kElectHelp = R"(
  lockctl elect scheduler -- ./scheduler     on three machines: one of them runs it, two stand by

When the lock is lost the command and all that it started are dead before another machine runs it,
and this one stands for election again. When the command ends by itself, elect gives the lock back and
ends with its code.
Exit codes as of run. The command sees what `lockctl run` would give it.)";

using namespace std::chrono_literals;

// The back-off while no server replies. It doubles with each attempt.
constexpr base::Duration kPauseMin = 250ms, kPauseMax = 5s;

int elect(const Global& global, const LockedCommand& command) {
  auto wait = kPauseMin;
  for (;;) {
    const auto begun = net::now();
    const auto result = run_locked(global, command);
    switch (result.end) {
      case RunEnd::over:
        return result.code;
      case RunEnd::lost:
        print_notice(global.quiet, "stands for " + command.lock.title() + " again");
        // A lock that is lost right after the grant may keep failing, so the retry backs off.
        if (net::now() - begun < kPauseMax) {
          std::this_thread::sleep_for(wait);
          wait = std::min(2 * wait, kPauseMax);
        } else {
          wait = kPauseMin;
        }
        break;
      case RunEnd::not_reached:
        if (command.lock.wait) return result.code;
        std::this_thread::sleep_for(wait);
        wait = std::min(2 * wait, kPauseMax);
        break;
    }
  }
}

struct ElectFlags {
  LockedCommandFlags run;

  void declare(Flags& flags) {
    run.lock.declare_exclusive(flags, "The lease, renewed while the command runs (15s)");
    run.declare(flags);
  }
  Action read(const Global& global) const {
    return [global, command = run.read("elect", global, "an election")] { return elect(global, command); };
  }
};

}  // namespace

Verb elect_verb() {
  return {.name = "elect",
          .about = "Keep exactly one such command running on all machines",
          .help = kElectHelp,
          .declare = declare<ElectFlags>,
          .names_lock = true};
}

}  // namespace lockctl
