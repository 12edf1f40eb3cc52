// Follows the work between the `acquire` calls of one script and its releases, whether or not they got the
// lock.
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/workloads/scripts/caller.hpp"

namespace sim {

class AcquiredWork {
 public:
  explicit AcquiredWork(const ScriptStart& script) : script_(script) {}

  // The shell has reached this step, which it runs or skips.
  void before_step(const ScriptStep& step, bool runs);
  void before_call(const ScriptCall& call);
  // A call or other command has exited.
  void after_call(const ScriptCall& call, const ScriptShell::Result& result);
  void after_command(int code) { has_succeeded_ = code == 0; }
  // Returns whether the last command, apart from `acquire` and `release`, has succeeded.
  bool has_succeeded() const { return has_succeeded_; }

 private:
  void forget(const std::string& name);
  bool is_released_later(const std::string& name) const;
  void keep_other_names(const WorkSpan& released);
  void start(ScriptTally::Work work);

  const ScriptStart& script_;
  std::span<const ScriptStep> later_steps_;
  std::vector<ScriptTally::Work> pending_;  // without its lock, until the script does something
  bool is_in_failure_branch_ = false;       // Only steps after `||` have run since the last of those calls.
  bool has_succeeded_ = true;
  std::set<JobTally::Job> jobs_;  // One start of a line runs each job at most once.
};

}  // namespace sim
