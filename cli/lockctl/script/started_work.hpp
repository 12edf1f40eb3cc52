// The processes for which a `release` waits: those that its shell has started under the lock.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/lockctl/held_work/script_work.hpp"

namespace lockctl {

// What the shell starts after find() is no work.
class StartedWork : public ScriptWork {
 public:
  // `origin` is that of the entry, and `forks` that of its HoldNote, or 0. Returns nullopt if no such process
  // is running.
  static std::optional<StartedWork> find(const std::string& origin, std::uint64_t forks);

  void set_canceled() { is_canceled_ = true; }
  bool may_be_canceled() const override { return is_canceled_ || is_stopping(); }

 private:
  StartedWork(std::vector<cli::Process> shells, const cli::Process& script,
              std::optional<cli::Process> since);

  bool is_under_lock(const cli::Process& process) const override;
  bool is_new(const cli::Process& process) const;
  bool may_be_under_nohup(const cli::Process& process) const;
  bool excludes(pid_t pid) const override;
  std::set<pid_t> find_idle() override;

  std::vector<cli::Process> shells_;   // this process and its ancestors, up to the shell whose work it is
  std::optional<cli::Process> since_;  // the `acquire`, if it ran on this machine
  bool shell_ignores_hangup_;
  bool is_canceled_ = false;
  std::vector<cli::Process> jobs_;  // the children of the shells
  base::Instant job_seen_at_;
  std::map<pid_t, base::Instant> ends_;  // when each member stops counting
};

}  // namespace lockctl
