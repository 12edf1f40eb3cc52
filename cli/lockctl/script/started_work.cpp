#include "cli/lockctl/script/started_work.hpp"

#include <algorithm>
#include <csignal>
#include <iterator>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/process/process_names.hpp"
#include "cli/lockctl/process/process_probe.hpp"
#include "cli/lockctl/script/caller.hpp"
#include "cli/lockctl/script/entry_origin.hpp"
#include "cli/lockctl/script/script_mark.hpp"
#include "cli/lockctl/script/waiting_processes.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

// An orphan may be a server that the script has started, or the rest of an interrupted command.
constexpr base::Duration kOrphanWait = std::chrono::seconds(10);

// Returns the shell that has acquired the entry, unless this process runs in a background job of it. Then,
// and for another script's entry, it is the calling script. A program or an operator's shell has no work.
std::optional<cli::Process> working_shell(const std::optional<EntryOrigin>& origin,
                                          const std::vector<cli::Process>& lineage) {
  const auto callers = calling_shells();
  if (const auto owner = origin ? origin->owner() : std::nullopt; owner && is_shell(owner->pid)) {
    const auto at = std::ranges::find(lineage, owner->pid, &cli::Process::pid);
    if (is_among(*owner, callers) || (at != lineage.end() && at != lineage.begin() &&
                                      at[-1].group == owner->group && !is_background_job(at[-1], *owner)))
      return owner;
  }
  if (callers.empty() || !is_shell(callers.back().pid) || is_interactive_shell(callers.back()))
    return std::nullopt;
  return callers.back();
}

// Returns the processes that only carry the input or the output of the shells, as the `tee` of
// `exec > >(tee log)` does. They end after the shell, or when it has read them.
std::set<pid_t> carriers_among(const std::vector<pid_t>& pids, const std::vector<cli::Process>& shells) {
  std::set<std::uint64_t> inputs, outputs;
  for (const auto& shell : shells) {
    auto pipes = open_pipes_of(shell.pid);
    if (pipes.standard_input) inputs.insert(*pipes.standard_input);
    outputs.merge(pipes.written);
  }
  std::map<pid_t, OpenPipes> others;
  for (const pid_t pid : pids) others.emplace(pid, open_pipes_of(pid));
  std::set<pid_t> carriers;
  const auto take_carrier = [&](const auto& other) {
    const auto &input = other.second.standard_input, &output = other.second.standard_output;
    const bool is_reader = input && outputs.contains(*input), is_writer = output && inputs.contains(*output);
    if (is_reader && output) outputs.insert(*output);
    if (is_writer && input) inputs.insert(*input);
    return (is_reader || is_writer) && carriers.insert(other.first).second;
  };
  while (std::erase_if(others, take_carrier) > 0) continue;
  return carriers;
}

}  // namespace

std::optional<StartedWork> StartedWork::find(const std::string& origin) {
  const auto its = EntryOrigin::decode(origin);
  auto shells = lineage_of(::getpid());
  const auto shell = working_shell(its, shells);
  const auto at = shell ? std::ranges::find(shells, shell->pid, &cli::Process::pid) : shells.end();
  if (at == shells.end()) return std::nullopt;
  shells.erase(at + 1, shells.end());
  const bool is_own = its && is_among(*shell, its->shells);
  StartedWork work(std::move(shells), is_own ? its->shells.back() : *shell,
                   its ? std::optional(its->acquirer) : std::nullopt);
  work.add_children_of_shells();
  work.add_orphans();
  work.scan();
  return work.processes().empty() ? std::nullopt : std::optional(std::move(work));
}

StartedWork::StartedWork(std::vector<cli::Process> shells, const cli::Process& script,
                         std::optional<cli::Process> since)
    : shells_(std::move(shells)),
      script_(script),
      since_(since),
      ancestors_(lineage_of(shells_.back().parent)),
      shell_ignores_hangup_(ignores_signal(shells_.back().pid, SIGHUP)) {}

// A job that has just been forked has not set its signals, its session and its streams yet.
void StartedWork::add_children_of_shells() {
  for (const auto& shell : shells_) {
    for (const pid_t child : cli::children_of(shell.pid)) add(child, base::kNever);
  }
  std::vector<pid_t> pids;
  for (const auto& [pid, member] : members_) pids.push_back(pid);
  if (pids.empty()) return;
  await_idle(std::ranges::max(pids));
  for (const pid_t carrier : carriers_among(pids, shells_)) members_.erase(carrier);
}

void StartedWork::add_orphans() {
  for (const pid_t pid : possible_orphans(ancestors_)) {
    const auto process = ::getsid(pid) == script_.session ? cli::find_process(pid) : std::nullopt;
    if (process && is_orphan_of(*process, script_)) add(pid, net::now() + kOrphanWait);
  }
}

void StartedWork::add(pid_t pid, base::Instant until) {
  const auto process = members_.contains(pid) ? std::nullopt : cli::find_process(pid);
  if (process && process->alive() && !is_among(*process, shells_) && !is_among(*process, ancestors_) &&
      (!since_ || is_older(*since_, *process)) && !is_detached(*process))
    members_.emplace(pid, Member{*process, until});
}

// setsid(1) gives a job its own session, and nohup(1) makes it ignore SIGHUP.
bool StartedWork::is_detached(const cli::Process& process) const {
  return is_daemon(process, shells_.back().session) || is_renewer(process.pid) ||
         (!shell_ignores_hangup_ && ignores_signal(process.pid, SIGHUP));
}

bool StartedWork::is_child_of_shell(const cli::Process& process) const {
  return std::ranges::count(shells_, process.parent, &cli::Process::pid) > 0;
}

// The shell's own jobs count however long they outlive it. A process that exits may leave a child that no
// scan has seen.
void StartedWork::scan() {
  bool may_have_orphans = false;
  std::vector<pid_t> open;
  for (auto at = members_.begin(); at != members_.end();) {
    auto& [first, until] = at->second;
    const auto now = cli::find_process(first.pid);
    if (!now || !is_same_process(*now, first) || !now->alive() || is_detached(*now)) {
      may_have_orphans = may_have_orphans || until == base::kNever;
      at = members_.erase(at);
      continue;
    }
    if (now->parent != first.parent && !is_child_of_shell(first))
      until = std::min(until, net::now() + kOrphanWait);
    open.push_back((at++)->first);
  }
  if (may_have_orphans) add_orphans();
  while (!open.empty()) {
    const Member parent = members_.at(open.back());
    open.pop_back();
    for (const pid_t pid : cli::children_of(parent.process.pid)) {
      const bool is_known = members_.contains(pid);
      add(pid, parent.until);
      const auto child = members_.find(pid);
      if (child == members_.end() || (is_known && child->second.until <= parent.until)) continue;
      child->second.until = parent.until;
      open.push_back(pid);
    }
  }
}

std::vector<cli::Process> StartedWork::processes() const {
  std::map<pid_t, cli::Process> counting;
  for (const auto& [pid, member] : members_) {
    if (net::now() < member.until) counting.emplace(pid, member.process);
  }
  for (const pid_t waiting : waiting_processes(counting, waiters_)) counting.erase(waiting);
  std::vector<cli::Process> processes;
  for (const auto& [pid, process] : counting) processes.push_back(process);
  std::ranges::sort(processes, is_older);
  return processes;
}

}  // namespace lockctl
