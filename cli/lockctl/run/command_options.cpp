#include "cli/lockctl/run/command_options.hpp"

#include "cli/common/environment.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/run/public_command.hpp"

namespace lockctl {

void CommandFlags::declare(Flags& flags) {
  flags.value("-c,--command", shell_line, "LINE",
              "Instead of `-- CMD...`: a line for the shell, by $SHELL or /bin/sh");
  flags.command(arguments);
}

// As in flock(1), the user's shell runs the value of -c.
std::vector<std::string> CommandFlags::read(const std::string& form) const {
  if (arguments.empty() && shell_line.empty())
    throw UsageError("which command? Write it behind `--`: lockctl " + form + " -- CMD...");
  if (shell_line.empty()) return arguments;
  if (!arguments.empty())
    throw UsageError("-c and a command behind `--` contradict each other: give one of them");
  const auto shell = cli::environment("SHELL");
  return {shell.empty() ? "/bin/sh" : shell, "-c", shell_line};
}

void LockedCommandFlags::declare(Flags& flags) {
  command.declare(flags);
  flags.value("-k,--kill-after", kill_after, "DUR",
              "From TERM to KILL (the least of 5s, a third of the lease and of --max-hold)");
  flags.toggle("--allow-leftovers", allow_leftovers,
               "Run also where /proc is missing, so that what the command leaves behind can't be ended",
               "LOCKD_ALLOW_LEFTOVERS");
  flags.toggle("--show-args", show_args, "Tell others the command with its arguments, not its program alone",
               "LOCKD_SHOW_ARGS");
}

// Calls that may throw come before the braces: GCC 12 destroys the members of an aggregate twice if a later
// initialiser throws.
LockedCommand LockedCommandFlags::read(const std::string& verb, const Global& global,
                                       const char* exclusive) const {
  const auto arguments = command.read(verb + " NAME");
  if (exclusive) lock.check_exclusive(exclusive);
  const auto grace = read_maybe_duration("-k", kill_after);
  auto options = lock.read(global, "15s");
  options.allow_leftovers = allow_leftovers;
  options.public_command = public_command(arguments, show_args);
  return {verb, options, arguments, grace};
}

}  // namespace lockctl
