// The processes that work under a file's lock: those that have a locked description of the file open, and
// their descendants. The kernel says when the lock is gone, so /proc is read only to warn or to stop them.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <set>

#include "cli/lockctl/process/file_lock.hpp"
#include "cli/lockctl/process/watched_work.hpp"

namespace lockctl {

class FileHolders : public WatchedWork {
 public:
  struct Config {
    FileLockMode mode;
    // These had the locked description at first. They still count if /proc hides their descriptors later.
    std::vector<cli::Process> takers;
    int probe;  // another description of the file, which has no lock
    // The lockctl that waits for the command, or 0. It is not signaled, and gets a byte on the socket
    // `to_parent` instead. It sends one if it knows that no process has its description any more.
    pid_t parent;
    int to_parent;
    std::function<void(const FileHolders&, const cli::Process&)> on_unstoppable;
  };
  explicit FileHolders(Config config) : config_(std::move(config)), mode_(config_.mode) {}

  // Returns the strongest lock that may be left of the one that was taken. It never rises again, because a
  // later lock of the file has its own renewer.
  FileLockMode mode() const { return mode_; }
  // Blocks until mode() has fallen. One other thread may call this.
  void await_weaker_mode();

  std::vector<int> descriptors() const override { return {config_.probe, config_.to_parent}; }
  // Updates mode() without blocking.
  base::Duration scan() override;
  bool is_work_over() const override { return mode_ == FileLockMode::none && stopping_.empty(); }
  bool has_failed() const override { return is_stopping_; }
  std::vector<cli::Process> work() const override;
  void begin_stop() override { is_stopping_ = true; }
  void terminate() override;
  void kill() override;

 private:
  void probe();
  void lower_to(FileLockMode mode);
  std::vector<cli::Process> find_holders() const;
  void signal_all(int signal);

  Config config_;
  std::atomic<FileLockMode> mode_;
  // These stay work even when the file is no longer locked, since a child may not have the descriptor.
  std::map<pid_t, cli::Process> stopping_;
  std::set<pid_t> unstoppable_;
  bool is_stopping_ = false;
};

}  // namespace lockctl
