// The processes between lockctl and the command. lockctl renews the lease and tells the guard how far it
// reaches; the guard runs the command, adopts whatever it leaves behind, and kills all of it before the lease
// can end, also when lockctl is stopped or gone. It knows nothing of networks.
//
//   lockctl ── watchdog ─┬─ guard ── command ── …
//                        └─ witness (signal_witness.hpp)
//
// The command is in lockctl's own process group: a terminal treats the two as one, as in a pipeline or in a
// script. Watchdog and guard have sessions of their own, out of reach of its signals.
//
// If the guard dies, the kernel kills the command (PR_SET_PDEATHSIG), and the rest comes to the watchdog, or
// where that is gone to lockctl, which kill it. The watchdog also kills everything where the guard is stopped
// or starved when the time has come.
#pragma once

#include <set>
#include <string>
#include <sys/types.h>
#include <utility>
#include <vector>

#include "cli/lockctl/held_work/command_tree.hpp"
#include "core/holder/kill_plan.hpp"

namespace lockctl::guard {

struct GuardConfig {
  std::vector<std::string> command;
  holder::KillPlan plan;
  holder::LeftoverPolicy leftovers = {};
  KillMode kill_mode = KillMode::group;
  // Without a lock, the command gets no LOCKD_PID, and is ended as soon as lockctl is gone.
  bool holds_lock = true;
};

class Guard {
 public:
  Guard(pid_t watchdog, int channel, std::set<pid_t> strangers = {}, KillMode kill_mode = KillMode::group)
      : watchdog_(watchdog), channel_(channel), strangers_(std::move(strangers)), kill_mode_(kill_mode) {}
  Guard(const Guard&) = delete;
  Guard& operator=(const Guard&) = delete;
  // Without a command yet it ends by itself. Waits for its end, so that nobody finds it left behind.
  ~Guard() { end(); }

  bool started() const { return watchdog_ > 0; }
  int channel() const { return channel_; }
  pid_t watchdog() const { return watchdog_; }
  KillMode kill_mode() const { return kill_mode_; }
  // Somebody may have stopped them, together with the caller's process group.
  void wake() const { wake(watchdog_); }
  // Children that this process had before.
  const std::set<pid_t>& strangers() const { return strangers_; }
  void end();

 private:
  static void wake(pid_t watchdog);

  pid_t watchdog_;
  int channel_;
  std::set<pid_t> strangers_;
  KillMode kill_mode_;
};

// Forks. Before the first socket is opened: the command inherits what this process was started with and no
// more. Not started(): errno says why it can't be.
Guard start(const GuardConfig& config);

}  // namespace lockctl::guard
