#include "cli/lockctl/process/kill_tree.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <optional>
#include <sched.h>
#include <set>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>
#include <utility>
#include <vector>

#include "cli/common/process.hpp"
#include "cli/common/procfs.hpp"
#include "net/os/clock.hpp"

namespace lockctl {

using namespace std::chrono_literals;

// As in timeout(1), a stopped process that gets a terminating signal is continued, so that it can exit.
void continue_for(int signal, const cli::Process& process) {
  const bool ends = signal == SIGTERM || signal == SIGHUP || signal == SIGINT || signal == SIGQUIT;
  if (ends && process.state == 'T') cli::send_signal(process, SIGCONT);
}

void signal_and_continue(const cli::Process& process, int signal) {
  if (cli::send_signal(process, signal) == cli::Signalled::yes) continue_for(signal, process);
}

// A killed process must be scheduled once more to exit. If raising its priority is not permitted, it waits
// for its turn.
void hurry(pid_t killed) {
  const sched_param lowest{1};
  ::sched_setscheduler(killed, SCHED_RR, &lowest);
}

void signal_tree(pid_t root, int signal) {
  for (const auto& process : cli::descendants_of(root)) signal_and_continue(process, signal);
}

namespace {

// A process with SIGKILL pending cannot fork. Its children are therefore listed after it is killed, down to
// the youngest. A step takes a few microseconds, a fraction of a fork(2), so that neither a chain nor
// thousands of concurrent forks outrun it. Orphans are reparented to this process, the subreaper, and are
// found in the next round.
//
// Using pids is safe, because they are assigned cyclically and a round ends long before they wrap around.
class TreeKiller {
 public:
  explicit TreeKiller(const KillTree& tree) : tree_(tree), me_(::getpid()) {}

  // Returns whether the round found a process that had not been killed before.
  bool round(cli::Threads threads) {
    bool fresh = false;
    groups_.clear();
    std::vector<pid_t> open{me_};
    while (!open.empty()) {
      const pid_t parent = open.back();
      open.pop_back();
      for (const pid_t child : cli::children_of(parent, threads)) {
        if (parent == me_ && tree_.strangers.contains(child)) continue;
        kill_group_of(child);
        if (::kill(child, SIGKILL) == 0 && killed_.insert(child).second) {
          fresh = true;
          hurry(child);
        }
        open.push_back(child);
      }
    }
    return fresh;
  }

  // The processes that remain after a round has found no new one.
  struct Left {
    std::uint64_t pending = 0;        // already killed
    std::uint64_t not_permitted = 0;  // may not be signalled
  };
  Left left() const {
    Left left;
    for (const auto& process : cli::descendants_of(me_)) {
      if (tree_.strangers.contains(process.pid)) continue;
      ++(killed_.contains(process.pid) ? left.pending : left.not_permitted);
    }
    return left;
  }

 private:
  // Kills a whole process group with one kill(2) if it cannot contain processes of the caller, that is, if
  // its leader or its session belongs to the tree.
  void kill_group_of(pid_t process) {
    const pid_t group = ::getpgid(process);
    const pid_t session = ::getsid(process);
    const bool own = group == process || (session > 0 && session != tree_.session);
    if (own && group > 1 && groups_.insert(group).second) ::kill(-group, SIGKILL);
  }

  const KillTree& tree_;
  pid_t me_;
  std::set<pid_t> killed_;
  std::set<pid_t> groups_;  // killed in this round
};

// When kill(2) returns, the signal is only pending. The process ends a moment later, or never if it is in an
// uninterruptible sleep.
constexpr base::Duration kFirstPause = 50us, kLongestPause = 100ms, kStuckAfter = 1s;

// Reaps children and stores the command's status in `killed`. Returns whether any was reaped, or nullopt if
// there are no children.
std::optional<bool> reap(const KillTree& tree, Killed& killed) {
  bool any = false;
  int status = 0;
  pid_t pid = 0;
  while ((pid = ::waitpid(-1, &status, WNOHANG)) > 0) {
    any = true;
    if (pid == tree.command) killed.status = status;
  }
  if (pid < 0 && errno == ECHILD) return std::nullopt;
  return any;
}

// Without /proc only the command itself can be found.
Killed kill_command_alone(const KillTree& tree) {
  Killed killed{SIGKILL};
  if (tree.command <= 1) return killed;
  ::kill(tree.command, SIGKILL);
  const auto begun = net::now();
  for (auto pause = kFirstPause; net::now() - begun < kStuckAfter;
       pause = std::min(2 * pause, kLongestPause)) {
    if (::waitpid(tree.command, &killed.status, WNOHANG) != 0) return killed;
    std::this_thread::sleep_for(pause);
  }
  killed.stuck = 1;
  return killed;
}

}  // namespace

Killed kill_everything_below_me(const KillTree& tree) {
  if (cli::procfs() < 0) return kill_command_alone(tree);
  Killed killed{SIGKILL};
  TreeKiller killer(tree);
  auto pause = kFirstPause;
  auto progress_at = net::now();
  int empty_scans = 0;
  for (bool reported = false;;) {
    const bool fresh = killer.round(cli::Threads::first) || killer.round(cli::Threads::all);
    const auto reaped = reap(tree, killed);
    // A subreaper without children has no descendants at all.
    if (!reaped) return killed;
    if (fresh || *reaped) {
      pause = kFirstPause;
      progress_at = net::now();
      empty_scans = 0;
      continue;
    }
    const auto left = killer.left();
    killed.not_permitted = left.not_permitted;
    // With unrelated or unkillable children, only scans show that the tree is gone, and one scan may miss a
    // forking process.
    if (left.pending == 0 && ++empty_scans == 4) return killed;
    if (left.pending > 0 && net::now() - progress_at >= kStuckAfter) {
      killed.stuck = left.pending;
      if (!tree.on_stuck) return killed;
      if (!std::exchange(reported, true)) tree.on_stuck(left.pending);
    }
    std::this_thread::sleep_for(pause);
    pause = std::min(2 * pause, kLongestPause);
  }
}

}  // namespace lockctl
