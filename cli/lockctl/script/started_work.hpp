// The processes for which a `release` waits: those that its shell has started under the lock.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/common/process.hpp"
#include "core/base/time.hpp"

namespace lockctl {

class StartedWork {
 public:
  // `origin` is that of the entry. Returns nullopt if no such process is running.
  static std::optional<StartedWork> find(const std::string& origin);

  // Follows the processes and their children. What the shell starts after find() is no work.
  void scan();
  // These processes wait for the lock. See waiting_processes().
  void set_waiters(std::vector<pid_t> pids) { waiters_ = std::move(pids); }
  // Returns those that still count, the oldest first.
  std::vector<cli::Process> processes() const;

 private:
  struct Member {
    cli::Process process;
    base::Instant until = base::kNever;  // when an orphan, or its descendant, stops counting
  };

  StartedWork(std::vector<cli::Process> shells, const cli::Process& script,
              std::optional<cli::Process> since);
  void add_children_of_shells();
  void add_orphans();
  void add(pid_t pid, base::Instant until);
  bool is_detached(const cli::Process& process) const;
  bool is_child_of_shell(const cli::Process& process) const;

  std::vector<cli::Process> shells_;     // this process and its ancestors, up to the shell whose work it is
  cli::Process script_;                  // whose mark the orphans have
  std::optional<cli::Process> since_;    // the `acquire`, if it ran on this machine
  std::vector<cli::Process> ancestors_;  // of the shells
  bool shell_ignores_hangup_;
  std::map<pid_t, Member> members_;
  std::vector<pid_t> waiters_;
};

}  // namespace lockctl
