// The processes that work under a file's lock: those that have a locked description of the file open, and
// their descendants. The kernel says when the lock is gone, so /proc is read only to warn or to stop them.
#pragma once

#include <atomic>
#include <utility>
#include <vector>

#include "cli/lockctl/held_work/file_lock.hpp"
#include "cli/lockctl/held_work/work.hpp"

namespace lockctl {

class FileHolders : public Work {
 public:
  struct Config {
    FileLockMode mode;
    // These had the locked description at first. They still count if /proc hides their descriptors.
    std::vector<cli::Process> takers;
    int probe;  // another description of the file, which has no lock
    // The lockctl that waits for the command, or 0. It is not signaled, and gets a byte on the socket
    // `to_parent` instead. It sends one if it knows that no process has its description any more.
    pid_t parent;
    int to_parent;
  };
  explicit FileHolders(Config config) : config_(std::move(config)), mode_(config_.mode) {}

  // Returns the strongest lock that may be left of the one that was taken. It never rises again, because a
  // later lock of the file has its own renewer.
  FileLockMode mode() const { return mode_; }
  // Blocks until mode() has fallen. One other thread may call this.
  void await_weaker_mode();

  std::vector<int> descriptors() const override { return {config_.probe, config_.to_parent}; }

 private:
  // Updates mode() without blocking.
  bool is_running() override;
  // Nothing is polled. The renewer's other thread waits for the end, and the watchdog for a deadline.
  base::Duration pause_while_running() const override { return std::chrono::hours(1); }
  std::vector<pid_t> roots() const override;
  std::vector<pid_t> candidates() const override;
  bool accepts(pid_t pid) const override;
  bool excludes(pid_t pid) const override;
  bool is_daemon(const cli::Process&) const override { return false; }
  void before_signal(pid_t pid, int signal) override;
  void lower_to(FileLockMode mode);

  Config config_;
  std::atomic<FileLockMode> mode_;
};

}  // namespace lockctl
