// Signals and kills the descendants of a process.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <sys/types.h>

#include "cli/common/process.hpp"

namespace lockctl {

// A stopped process is continued, so that it can act on a signal that ends it.
void continue_for(int signal, const cli::Process& process);
void signal_and_continue(const cli::Process& process, int signal);
// Lets a process that has got SIGKILL exit before others run.
void hurry(pid_t killed);
void signal_tree(pid_t root, int signal);

struct KillTree {
  pid_t command = 0;  // 0 if it was not started or has been reaped
  pid_t session = 0;  // the session of lockctl's caller, whose process groups may contain unrelated processes
  // Children of this process that are unrelated to the command. A shell may have started them before it
  // executed lockctl.
  std::set<pid_t> strangers = {};
  // Called once if only processes remain that the kernel cannot end yet, such as those blocked on a dead file
  // server. If it is set the wait continues, and otherwise it ends.
  std::function<void(std::uint64_t)> on_stuck = {};
};
struct Killed {
  int status = 0;                   // the command's wait status, if it was reaped here
  std::uint64_t not_permitted = 0;  // processes that may not be signalled and may still be running
  std::uint64_t stuck = 0;          // processes that were killed but have not ended yet
};

// Sends SIGKILL repeatedly until this process has no living descendant. That includes processes that left
// their group or session, orphans (this process must be a subreaper) and fork bombs. Reaps its children. No
// other process is touched, not even in the process group that the command shares with its caller.
Killed kill_everything_below_me(const KillTree& tree);

}  // namespace lockctl
