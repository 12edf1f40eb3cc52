// A shell runs a trap for a signal after its foreground command has ended (POSIX, Shell Command Language
// §2.11). But if a signal without a trap ends bash, it runs the EXIT trap at once.
#include <algorithm>
#include <csignal>
#include <unistd.h>

#include "cli/lockctl/process/process_probe.hpp"
#include "cli/lockctl/script/caller.hpp"
#include "cli/lockctl/script/entry_origin.hpp"
#include "cli/lockctl/script/script.hpp"
#include "cli/lockctl/script/script_mark.hpp"

namespace lockctl {
namespace {

// In `exec > >(tee log)` or `lockctl release NAME | logger`, the reader ends after its writer.
bool reads_output_of(pid_t reader, pid_t writer) {
  const auto input = open_pipes_of(reader).standard_input;
  return input && open_pipes_of(writer).written.contains(*input);
}

bool is_foreground_command(const cli::Process& process, const cli::Process& shell) {
  // A job that has just been forked has not set its signals and its input yet.
  if (cli::is_plain_fork(process.pid)) await_idle(process.pid);
  // system(3) ignores the same signals as a background job.
  return (shares_input(process.pid, shell.pid) || !is_background_job(process, shell)) &&
         !reads_output_of(process.pid, shell.pid) && !reads_output_of(process.pid, ::getpid()) &&
         !has_exited(process);
}

}  // namespace

std::vector<cli::Process> interrupted_commands(const lock::ListedEntry& entry) {
  const auto origin = EntryOrigin::decode(entry.origin);
  const auto shell = origin ? origin->owner() : std::nullopt;
  if (!shell || !is_shell(shell->pid) || !catches_signal(shell->pid, SIGTERM) || is_interactive_shell(*shell))
    return {};
  const auto lineage = lineage_of(::getpid());
  const auto at = std::ranges::find(lineage, shell->pid, &cli::Process::pid);
  if (at == lineage.end() || at == lineage.begin() || is_background_job(at[-1], *shell)) return {};
  std::vector<cli::Process> commands;
  const auto add_commands = [&](const std::vector<pid_t>& pids) {
    for (const pid_t pid : pids) {
      const auto process = ::getsid(pid) == shell->session ? cli::find_process(pid) : std::nullopt;
      if (process && is_older(origin->acquirer, *process) && !is_among(*process, lineage) &&
          (process->parent == shell->pid || is_orphan_of(*process, *shell)) &&
          is_foreground_command(*process, *shell))
        commands.push_back(*process);
    }
  };
  add_commands(cli::children_of(shell->pid));
  // A signal to the process group may have ended a command before its children.
  add_commands(possible_orphans({at + 1, lineage.end()}));
  return commands;
}

}  // namespace lockctl
