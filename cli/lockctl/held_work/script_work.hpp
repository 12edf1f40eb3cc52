// What a script has started, although lockctl is not its ancestor. Orphans are recognized by a mark that the
// script's descendants inherit.
//
// The mark is the soft limit RLIMIT_LOCKS, which Linux has not enforced since 2.4.25 (getrlimit(2)). Unlike a
// descriptor or a variable, a limit can be set from outside the process.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "cli/lockctl/held_work/work.hpp"

namespace lockctl {

// A process has the marks of the last three scripts that have marked it or its ancestors. This has no effect
// on a process of another user, or on one with a lower hard limit.
void add_mark(pid_t pid, const cli::Process& script);
bool has_mark(pid_t pid, const cli::Process& script);
bool has_room_for_mark(pid_t pid);
// These split has_mark(), for a test of many scripts.
std::uint64_t marks_of(pid_t pid);
bool is_marked_by(std::uint64_t marks, const cli::Process& script);

class ScriptWork : public Work {
 public:
  // These processes wait for the lock, and so must not keep it. Neither must their ancestors, their helpers
  // and the later stages of their pipelines.
  void set_waiters(std::vector<pid_t> pids) { waiters_ = std::move(pids); }
  const cli::Process& script() const { return script_; }

 protected:
  explicit ScriptWork(const cli::Process& script);

  // Returns false for a marked process that was started before the lock was requested.
  virtual bool is_under_lock(const cli::Process& process) const = 0;
  // Returns false for an ancestor that is known to adopt no orphans.
  virtual bool may_adopt(const cli::Process& /*ancestor*/) const { return true; }
  bool is_daemon(const cli::Process& process) const override { return process.session != script_.session; }
  std::set<pid_t> find_idle() override;
  bool accepts(pid_t pid) const override;

  const std::vector<cli::Process>& ancestors() const { return ancestors_; }

 private:
  std::vector<pid_t> candidates() const override;
  bool has_lost_mark(pid_t pid) const;

  cli::Process script_;
  std::vector<cli::Process> ancestors_;
  std::vector<pid_t> waiters_;
};

}  // namespace lockctl
