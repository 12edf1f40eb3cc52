#include "cli/lockctl/script/caller.hpp"

#include <algorithm>
#include <csignal>
#include <linux/kcmp.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "cli/lockctl/process/process_probe.hpp"

namespace lockctl {
namespace {

// Job control gives each job a process group, and a command substitution none.
bool is_foreground_subshell(const cli::Process& process, const cli::Process& parent) {
  return cli::is_plain_fork(process.pid) && is_shell(process.pid) && process.group == parent.group &&
         runs_same_command(process.pid, parent.pid) && !is_background_job(process, parent);
}

bool has_own_null_input(pid_t pid, pid_t shell) {
  return reads_null_device(pid) &&
         (!reads_null_device(shell) || ::syscall(SYS_kcmp, pid, shell, KCMP_FILE, 0, 0) > 0);
}

}  // namespace

std::vector<cli::Process> calling_shells() {
  const auto lineage = lineage_of(::getpid());
  if (lineage.empty()) return {};
  auto at = std::find_if_not(lineage.begin() + 1, lineage.end(),
                             [](const cli::Process& one) { return wraps(one.pid, ::getpid()); });
  if (at == lineage.end()) return {};
  // A process has the session of its parent unless it has started one, or has been adopted.
  if (const auto& child = at[-1]; child.session != at->session && child.session != child.pid) return {};
  std::vector shells{*at};
  while (++at != lineage.end() && is_foreground_subshell(shells.back(), *at)) shells.push_back(*at);
  return shells;
}

// An interactive shell leads a process group and ignores SIGTTOU (POSIX, sh, "Asynchronous Events"). Without
// a terminal it may do neither.
bool is_interactive_shell(const cli::Process& process) {
  if (!is_shell(process.pid)) return false;
  if (process.group == process.pid && ignores_signal(process.pid, SIGTTOU)) return true;
  const auto arguments = cli::arguments_of(process.pid);
  return !arguments.empty() && arguments.back() == "-i" && !cli::is_plain_fork(process.pid) &&
         std::all_of(arguments.begin() + 1, arguments.end(),
                     [](const std::string& one) { return one.starts_with('-'); });
}

// Such a job ignores SIGINT, and has /dev/null as its input unless that is redirected (POSIX, Shell Command
// Language §2.9.3). The shell itself may be such a job. bash catches SIGINT for a moment before each wait.
bool is_background_job(const cli::Process& process, const cli::Process& shell) {
  if (!ignores_signal(process.pid, SIGINT)) return false;
  if (has_own_null_input(process.pid, shell.pid)) return true;
  await_idle(shell.pid);
  return !ignores_signal(shell.pid, SIGINT);
}

}  // namespace lockctl
