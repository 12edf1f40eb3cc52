// The process of `acquire --while-pid`, and the processes that it starts.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/held_work/script_work.hpp"

namespace lockctl {

class WatchedScript : public ScriptWork {
 public:
  // The processes that the script starts after this one keep the lock when it has exited.
  // Returns nullopt and sets errno on failure. The descriptor stays open for the life of the process.
  static std::optional<WatchedScript> open(pid_t pid);

  // Returns a pidfd, which is readable once the script has exited.
  int descriptor() const { return descriptor_; }
  bool has_exited() const;
  // Returns why the script's work cannot be found, or with `must_stop` not be stopped. It is empty if it can.
  std::string find_obstacle(bool must_stop) const;
  // Marks the script and its work so far. Call it before the script learns that it has the lock.
  void mark() const;

  std::vector<int> descriptors() const override { return {descriptor_}; }
  // The exit status of another's child cannot be read. A script that has succeeded says so by its release.
  bool may_be_canceled() const override { return true; }

 private:
  WatchedScript(const cli::Process& script, int descriptor);

  bool is_running() override { return !has_exited(); }
  std::vector<pid_t> roots() const override;
  bool excludes(pid_t pid) const override;
  bool is_under_lock(const cli::Process& process) const override;
  bool may_adopt(const cli::Process& ancestor) const override;

  int descriptor_;
  std::vector<cli::Process> own_lineage_;  // of the `lockctl acquire`, itself first
};

}  // namespace lockctl
