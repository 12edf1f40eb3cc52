// The descendants of a subreaper, as the guard of a command and its stand-ins see them.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "cli/lockctl/held_work/work.hpp"
#include "core/holder/command.hpp"
#include "core/holder/verbs/options.hpp"

namespace lockctl::guard {

using holder::KillMode;

// The processes that a signal has certainly reached without the guard.
enum class Reach : std::uint8_t { lockctl, group, all };

struct Killed {
  int status = 0;                   // the command's wait status, if it was reaped here
  std::uint64_t not_permitted = 0;  // processes that may not be signaled and may still be running
  std::uint64_t stuck = 0;          // processes that were killed but have not ended yet
};

class CommandTree : public Work {
 public:
  struct Config {
    pid_t reaper;
    pid_t session;      // of lockctl's caller, whose process groups may contain unrelated processes
    pid_t command = 0;  // 0 if it was not started or has been reaped
    KillMode mode = KillMode::group;
    // Children of the reaper that are unrelated to the command. A shell may have started them before it
    // executed lockctl.
    std::set<pid_t> strangers = {};
    bool are_daemons_work = false;
  };
  // forward() requires that this process is still in the process group of lockctl.
  explicit CommandTree(Config config);

  void set_command(pid_t command) { config_.command = command; }

  // These also work after the command has exited, until it is reaped. The job is the process group of
  // lockctl.
  bool command_ignores(int signal) const;
  bool is_command_in_job() const;

  // Passes a signal on to the processes that have not got it from its sender.
  void forward(int signal, Reach reach);
  // Does terminate(). While the command runs in the mode `mixed`, only the command gets SIGTERM.
  void terminate_by_mode();
  // Kills and reaps until this process, which must be the reaper, has no descendants. If some cannot be
  // stopped, it returns, or else calls `on_stuck` once and waits for them.
  Killed kill_all(const std::function<void(std::uint64_t)>& on_stuck = {});

  // These describe the processes that have outlived the command.
  holder::Leftovers survey();
  holder::LeftBehind describe();
  // This reflects the last survey.
  std::vector<cli::Process> leftovers(bool with_daemons) const {
    return with_daemons ? members_by_age() : list();
  }

 private:
  using Identity = std::pair<pid_t, std::uint64_t>;  // the pid and the start time

  std::vector<pid_t> roots() const override;
  std::vector<pid_t> candidates() const override { return cli::children_of(config_.reaper); }
  bool accepts(pid_t) const override { return true; }
  bool excludes(pid_t pid) const override { return config_.strangers.contains(pid); }
  bool is_daemon(const cli::Process& process) const override {
    return !config_.are_daemons_work && process.session != config_.session;
  }
  bool adopts_orphans() const override { return true; }
  void before_signal(pid_t pid, int signal) override;

  Config config_;
  pid_t lockctl_group_;
  std::set<Identity> shutting_down_;
  std::set<pid_t> killed_groups_;  // in this round
};

}  // namespace lockctl::guard
