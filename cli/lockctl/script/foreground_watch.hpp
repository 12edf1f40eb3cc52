// Observes which children a script waits for. That shows whether a signal has ended the script if its exit
// status does not, because a trap has chosen the status or the kernel does not reveal it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "cli/common/process.hpp"
#include "cli/lockctl/process/process_probe.hpp"

namespace lockctl {

class ForegroundWatch {
 public:
  explicit ForegroundWatch(cli::Process script) : script_(script) {}

  // Has no effect once the script has exited.
  void look();
  // Returns true if the script catches SIGTERM or SIGHUP. Shells catch SIGINT even without a trap.
  bool has_trap() const { return has_trap_; }
  // Returns whether a process that has outlived the script shows that the script has not run to its end. If
  // the exit code is unknown, a doubt counts too.
  bool was_left_running(const cli::Process& process, std::optional<int> exit_code) const;
  // Returns true if the process was started to outlive the script, as by nohup(1) or setsid(1).
  bool is_detached(const cli::Process& process) const;

 private:
  std::vector<cli::Process> living_children() const;
  bool was_waiting_for(const cli::Process& process, Activity activity) const;
  bool may_be_foreground(const cli::Process& process) const;

  cli::Process script_;
  // These are from the last look.
  std::uint64_t looked_at_ = 0;  // in clock ticks after boot
  Activity activity_ = Activity::unknown;
  std::vector<cli::Process> children_;  // the oldest first
  bool is_shell_ = false;
  bool has_trap_ = false;
  bool ignores_sigint_ = false;
  bool ignores_sighup_ = false;
  bool reads_null_device_ = false;
  // The youngest child, unless a shell has continued without it.
  std::optional<cli::Process> foreground_;
  // The script has stopped waiting for these and has started another command, as it does to run a trap.
  std::optional<cli::Process> abandoned_;
  bool is_wait_interrupted_ = false;              // No child had ended when the script left `abandoned_`.
  std::optional<cli::Process> abandoned_writer_;  // The script was reading a pipe, perhaps of this child.
};

}  // namespace lockctl
