// A child of the lease renewer, which warns or stops the script if the renewer is stopped or killed.
#pragma once

#include <optional>
#include <string>

#include "cli/lockctl/held_work/work.hpp"
#include "cli/lockctl/renewer/script_stderr.hpp"
#include "core/holder/kill_plan.hpp"

namespace lockctl {

// Gives up if a process belongs to another user, or is blocked in the kernel.
void kill_and_wait(Work& work);

class RenewerWatchdog {
 public:
  struct Config {
    std::string lock;  // for messages
    holder::KillPlan plan;
    bool kills = false;
    base::Instant deadline;
  };
  // Forks. Returns nullopt and sets errno on failure.
  static std::optional<RenewerWatchdog> start(const Config& config, Work& script, const ScriptStderr& errors);

  void set_deadline(base::Instant deadline);
  // Records whether the renewer's last message to the script was a warning.
  void set_warned(bool is_warned);
  // Returns true for only one of the two processes, which then sends SIGTERM.
  bool claim_termination();
  bool is_terminated() const;
  // The script needs no protection any more.
  void dismiss();
  // Dismisses the watchdog and waits for its exit.
  void end();

 private:
  struct Shared;
  RenewerWatchdog(Shared* shared, int pipe, pid_t pid) : shared_(shared), pipe_(pipe), pid_(pid) {}
  void run(const Config& config, Work& script, const ScriptStderr& errors);
  bool await_renewer_exit(base::Duration pause) const;
  void stop_script(Work& script, base::Instant kill_at);

  Shared* shared_;  // mapped in both processes
  int pipe_;        // The watchdog's end reports the exit of the renewer.
  pid_t pid_;
};

}  // namespace lockctl
