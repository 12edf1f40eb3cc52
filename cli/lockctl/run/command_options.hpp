// The flags and options for a command that a subcommand runs, with or without a lock.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/process/guard.hpp"
#include "cli/lockctl/run/lock_options.hpp"

namespace lockctl {

using holder::LockedCommand;

// Forks the guard processes for the command. See guard::start().
guard::Guard start_guard(const LockedCommand& command, const holder::KillPlan& plan);

struct CommandFlags {
  std::vector<std::string> arguments;  // the arguments after `--`
  std::string shell_line;              // the value of -c

  void declare(Flags& flags);
  // `form` is the start of the command line for error messages, such as `run NAME`.
  std::vector<std::string> read(const std::string& form) const;
};

struct LockedCommandFlags {
  static constexpr const char* kTtlAbout = "Lease, renewed while the command runs (default: 15s)";

  LockFlags lock;
  CommandFlags command;
  std::string kill_after;
  std::string kill_mode = "group";
  std::string leftover_wait;
  bool may_leave_running = true;  // If false, the subcommand has no such flag.
  bool leave_running = false;
  bool allow_leftovers = false;
  bool show_args = false;

  // The subcommand declares the flags of the lock itself, before it calls this.
  void declare(Flags& flags);
  // If `exclusive` is set, only one exclusive name is allowed, and errors call it so, such as `a job`.
  LockedCommand read(const std::string& verb, const Global& global, const char* exclusive = nullptr) const;
};

}  // namespace lockctl
