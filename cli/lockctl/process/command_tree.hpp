// The guard's view of the command and its descendants: which of them get a signal, which have had one, and
// what those are doing that outlive the command.
#pragma once

#include <cstdint>
#include <set>
#include <sys/types.h>
#include <utility>
#include <vector>

#include "cli/common/process.hpp"
#include "core/holder/command.hpp"
#include "core/holder/verbs/options.hpp"

namespace lockctl::guard {

using holder::KillMode;

// The processes that a signal has certainly reached without the guard.
enum class Reach : std::uint8_t { lockctl, group, all };

class CommandTree {
 public:
  // Requires that this process is still in the session and the process group of lockctl.
  explicit CommandTree(KillMode mode);

  void on_started(pid_t command) { command_ = command; }
  void on_command_reaped() { command_ = 0; }

  // These also work after the command has exited, until it is reaped. The job is the process group of
  // lockctl.
  bool command_ignores(int signal) const;
  bool is_command_in_job() const;

  // Passes a signal on to the processes that have not got it from its sender.
  void forward(int signal, Reach reach);
  // Sends SIGTERM to the processes that have not got it from this method. While the command runs in the mode
  // `mixed`, only the command gets it.
  void terminate();

  // These describe the processes that have outlived the command.
  std::vector<cli::Process> leftovers(bool with_daemons) const;
  holder::Leftovers survey() const;
  holder::LeftBehind describe() const;

 private:
  using Identity = std::pair<pid_t, std::uint64_t>;  // the pid and the start time

  KillMode mode_;
  pid_t session_;
  pid_t lockctl_group_;
  pid_t command_ = 0;
  std::set<Identity> shutting_down_;
  std::set<Identity> terminated_;
};

}  // namespace lockctl::guard
