// The process of `acquire --while-pid`, and the processes that it starts.
//
// They are not descendants of lockctl. Nothing is read while the script runs undisturbed. Once it has exited
// or is being stopped, each scan reads them from /proc, and recognizes orphans by their mark.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <sys/types.h>
#include <vector>

#include "cli/common/process.hpp"
#include "cli/lockctl/process/watched_work.hpp"
#include "core/base/time.hpp"

namespace lockctl {

class WatchedScript : public WatchedWork {
 public:
  // The processes that the script starts after this one keep the lock when it has exited.
  // Returns nullopt and sets errno on failure. The descriptor stays open for the life of the process.
  static std::optional<WatchedScript> open(pid_t pid);

  const cli::Process& process() const { return script_; }
  // Returns a pidfd, which is readable once the script has exited.
  int descriptor() const { return descriptor_; }
  bool may_be_signaled() const;
  bool has_exited() const;
  // Marks the script and its work so far. Call it before the script learns that it has the lock.
  void mark() const;

  std::vector<int> descriptors() const override { return {descriptor_}; }
  base::Duration scan() override;
  // The following reflect the last scan.
  bool is_work_over() const override;
  // The exit status of another's child cannot be read. A script that has left its status record `running` has
  // not succeeded, and nothing else depends on this.
  bool has_failed() const override { return true; }
  // The script is one of these while it runs.
  std::vector<cli::Process> work() const override;
  // Returns those that keep the lock after the script has exited.
  std::vector<cli::Process> keepers() const;
  // These processes wait for the lock. See waiting_processes().
  void set_waiters(std::vector<pid_t> pids) { waiters_ = std::move(pids); }

  void begin_stop() override { is_stopping_ = true; }
  void terminate() override;
  void kill() override;

 private:
  WatchedScript(cli::Process script, int descriptor);
  void update();
  void add(pid_t pid);
  void add_orphans(const std::vector<pid_t>& pids);
  void signal_script(int signal) const;
  void signal_commands(int signal);

  cli::Process script_;
  int descriptor_;
  std::vector<cli::Process> ancestors_;    // of the script
  std::vector<cli::Process> own_lineage_;  // of the `lockctl acquire`, itself first
  std::map<pid_t, cli::Process> members_;  // without the script and lease renewers
  std::vector<pid_t> waiters_;
  base::Duration pause_ = kStoppingScanPeriod;
  bool is_running_ = true;
  bool is_complete_ = true;  // The last scan has missed no process.
  bool is_stopping_ = false;
};

}  // namespace lockctl
