#include "cli/lockctl/run/command_options.hpp"

#include <algorithm>
#include <sys/prctl.h>

#include "cli/common/environment.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/run/name_hints.hpp"
#include "cli/lockctl/run/public_command.hpp"
#include "core/base/duration.hpp"

namespace lockctl {

static base::Duration read_leftover_wait(const std::string& text) {
  // A longer wait is as good as endless, and could overflow the clock.
  constexpr base::Duration kLongest = std::chrono::years(10);
  if (text == "unlimited" || text == "infinity" || text == "inf") return kLongest;
  const auto wait = base::parse_duration(text);
  if (!wait) throw UsageError("--leftover-wait: " + wait.error() + "; for no limit, use unlimited");
  return std::min(wait.value(), kLongest);
}

void CommandFlags::declare(Flags& flags) {
  flags.value("-c,--command", shell_line, "LINE", "Run LINE with $SHELL or /bin/sh instead of COMMAND");
  flags.command(arguments);
}

// As in flock(1), the user's shell runs the value of -c.
std::vector<std::string> CommandFlags::read(const std::string& form) const {
  if (arguments.empty() && shell_line.empty())
    throw UsageError("missing command; usage: lockctl " + form + " -- COMMAND [ARG...]");
  if (shell_line.empty()) return arguments;
  if (!arguments.empty())
    throw UsageError(
        "-c cannot be used with a second command; put the whole command line in quotes after -c");
  const auto shell = cli::environment("SHELL");
  return {shell.empty() ? "/bin/sh" : shell, "-c", shell_line};
}

void LockedCommandFlags::declare(Flags& flags) {
  flags.section("Options");
  command.declare(flags);
  flags.section("Process options");
  flags.value("-k,--kill-after", kill_after, "DURATION",
              "Time from SIGTERM to SIGKILL (default: 5s, but at most a third of --ttl and --max-hold)");
  flags.value("--kill-mode", kill_mode, "group|mixed",
              "Forward signals to the command's process group, or to it alone (default: group)");
  flags.value("--leftover-wait", leftover_wait, "DURATION",
              "Wait this long or `unlimited` for background processes and daemons, then stop them");
  if (may_leave_running)
    flags.toggle("--leave-running", leave_running,
                 "Release the lock when the command exits, and leave all its processes running");
  flags.toggle("--show-args", show_args, "Show the arguments of the command to other clients",
               "LOCKD_SHOW_ARGS");
  flags.toggle("--allow-leftovers", allow_leftovers,
               "Run without /proc, although leftover processes can survive", "LOCKD_ALLOW_LEFTOVERS");
}

// Calls that may throw come before the braces: GCC 12 destroys the members of an aggregate twice if a later
// initializer throws.
LockedCommand LockedCommandFlags::read(const std::string& verb, const Global& global,
                                       const char* exclusive) const {
  if (command.arguments.empty() && command.shell_line.empty() && looks_like_descriptor(lock.name)) {
    throw UsageError("missing command: " + lock.name + " is a lock name here, not a file descriptor; " +
                     "to hold a lock for the rest of a script, use `lockctl acquire --while-pid $$ NAME`");
  }
  if (exclusive) lock.check_exclusive(exclusive);
  const auto grace = read_maybe_duration("-k", kill_after);
  const bool is_mixed = read_one_of("--kill-mode", kill_mode, {"group", "mixed"}) == "mixed";
  holder::LeftoverPolicy leftovers{.leaves_running = leave_running};
  if (!leftover_wait.empty()) leftovers.wait = read_leftover_wait(leftover_wait);
  auto options = lock.read(global, "15s");
  // The command comes last: it is also missing if a flag took the lock name as its value.
  const auto arguments = command.read(verb + " NAME");
  options.allow_leftovers = allow_leftovers;
  options.public_command = public_command(arguments, show_args);
  return {verb,
          options,
          arguments,
          grace,
          false,
          leftovers,
          is_mixed ? guard::KillMode::mixed : guard::KillMode::group};
}

guard::Guard start_guard(const LockedCommand& command, const holder::KillPlan& plan) {
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  return guard::start({command.command, plan, command.leftovers, command.kill_mode});
}

}  // namespace lockctl
