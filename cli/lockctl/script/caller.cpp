#include "cli/lockctl/script/caller.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <unistd.h>

#include "cli/lockctl/held_work/process_probe.hpp"
#include "core/base/bytes.hpp"

namespace lockctl {
namespace {

// Job control gives each job a process group, and a command substitution none.
bool is_foreground_subshell(const cli::Process& process, const cli::Process& parent) {
  return cli::is_plain_fork(process.pid) && is_shell(process.pid) && process.group == parent.group &&
         runs_same_command(process.pid, parent.pid) && !is_background_job(process, parent);
}

// In `sh -c 'lockctl acquire NAME >token'`, as system(3) and su(1) run it, no work can follow the call.
bool runs_only(const std::vector<std::string>& arguments, const std::string& program) {
  const auto option = std::ranges::find_if(
      arguments, [](const std::string& one) { return one.starts_with('-') && one.ends_with('c'); });
  if (arguments.end() - option < 2) return false;
  auto line = option[1];
  for (std::size_t at = 0; (at = line.find(">&", at)) != std::string::npos;) line.erase(++at, 1);
  return line.find(program + ' ') != std::string::npos && line.find_first_of(";&|(`\n") == std::string::npos;
}

bool is_wrapper(const cli::Process& process) {
  return wraps(process.pid, ::getpid()) ||
         runs_only(cli::arguments_of(process.pid), program_invocation_short_name);
}

}  // namespace

std::vector<cli::Process> calling_shells() {
  const auto lineage = lineage_of(::getpid());
  if (lineage.empty()) return {};
  auto at = std::find_if_not(lineage.begin() + 1, lineage.end(), is_wrapper);
  if (at == lineage.end()) return {};
  // A process has the session of its parent unless it has started one, or has been adopted.
  if (const auto& child = at[-1]; child.session != at->session && child.session != child.pid) return {};
  std::vector shells{*at};
  while (++at != lineage.end() && is_foreground_subshell(shells.back(), *at)) shells.push_back(*at);
  return shells;
}

// A service manager starts the commands of each unit in that unit's control group.
std::uint64_t unit_below(const cli::Process& caller, const std::vector<cli::Process>& lineage) {
  const auto at = std::ranges::find(lineage, caller.pid, &cli::Process::pid);
  if (at == lineage.begin() || at == lineage.end() || is_shell(caller.pid)) return 0;
  const auto groups = control_groups_of(at[-1].pid);
  return groups == control_groups_of(caller.pid) ? 0 : std::uint64_t{base::crc32c(groups)} + 1;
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

}  // namespace lockctl
