#include "cli/lockctl/script/started_work.hpp"

#include <algorithm>
#include <csignal>
#include <iterator>
#include <tuple>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/held_work/process_names.hpp"
#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/script/caller.hpp"
#include "cli/lockctl/script/entry_origin.hpp"
#include "cli/lockctl/script/recent_processes.hpp"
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
  const auto owner = origin ? origin->owner() : std::nullopt;
  // A shell may have replaced itself with its last command. Its jobs are then the children of this process.
  if (lineage.size() > 1 && ((owner && is_same_process(*owner, lineage[0])) ||
                             (is_shell(lineage[1].pid) && is_background_job(lineage[0], lineage[1]))))
    return lineage[0];
  if (owner && is_shell(owner->pid)) {
    const auto at = std::ranges::find(lineage, owner->pid, &cli::Process::pid);
    if (is_among(*owner, callers) || (at != lineage.end() && at != lineage.begin() &&
                                      at[-1].group == owner->group && !is_background_job(at[-1], *owner)))
      return owner;
  }
  if (callers.empty() || !is_shell(callers.back().pid) || is_interactive_shell(callers.back()))
    return std::nullopt;
  return callers.back();
}

// Returns the processes that only carry the output of the shells, as the `tee` of `exec > >(tee log)` does.
// They end after the shell. A process whose output the shell reads may be its work.
std::set<pid_t> carriers_among(const std::vector<pid_t>& pids, const std::vector<cli::Process>& shells) {
  std::set<std::uint64_t> outputs;
  for (const auto& shell : shells) outputs.merge(open_pipes_of(shell.pid).written);
  std::map<pid_t, OpenPipes> others;
  for (const pid_t pid : pids) others.emplace(pid, open_pipes_of(pid));
  std::set<pid_t> carriers;
  const auto take_carrier = [&](const auto& other) {
    const auto &input = other.second.standard_input, &output = other.second.standard_output;
    if (!input || !outputs.contains(*input)) return false;
    if (output) outputs.insert(*output);
    return carriers.insert(other.first).second;
  };
  while (std::erase_if(others, take_carrier) > 0) continue;
  return carriers;
}

// An interactive shell runs the release only after its foreground job.
bool is_in_background(const cli::Process& job) {
  const auto shell = cli::find_process(job.parent);
  return shell && (is_interactive_shell(*shell) || is_background_job(job, *shell));
}

}  // namespace

std::optional<StartedWork> StartedWork::find(const std::string& origin, std::uint64_t forks) {
  const auto its = EntryOrigin::decode(origin);
  auto shells = lineage_of(::getpid());
  const auto shell = working_shell(its, shells);
  const auto at = shell ? std::ranges::find(shells, shell->pid, &cli::Process::pid) : shells.end();
  if (at == shells.end()) return std::nullopt;
  // The mark is that of the script, and the shell may be its subshell. An origin has no session and no
  // parent.
  auto script = *at;
  shells.erase(at + 1, shells.end());
  if (its && is_among(script, its->shells))
    std::tie(script.pid, script.started) = std::tie(its->shells.back().pid, its->shells.back().started);
  StartedWork work(std::move(shells), script, its ? std::optional(its->acquirer) : std::nullopt);
  std::vector<pid_t> pids;
  for (const auto& parent : work.shells_) {
    for (const pid_t pid : cli::children_of(parent.pid)) {
      const auto child = cli::find_process(pid);
      // A job that has replaced itself with the release has younger siblings, which are not its work.
      if (child && work.is_new(*child) &&
          (parent.pid == ::getpid() || is_older(*child, work.shells_.front())))
        work.jobs_.push_back(*child), pids.push_back(pid);
    }
  }
  if (!pids.empty()) {
    // A job that has just been forked has not set its signals, its session and its streams yet.
    await_idle(std::ranges::max(pids));
    const auto carriers = carriers_among(pids, work.shells_);
    for (const auto& job : work.jobs_) {
      if (carriers.contains(job.pid) || (work.may_be_under_nohup(job) && is_in_background(job)))
        std::erase(pids, job.pid);
    }
  }
  // A search would test the orphans of the whole machine.
  const auto is_member = [&](pid_t pid) { return work.accepts(pid); };
  if (pids.empty() && its && !may_have_started_since(its->acquirer.pid, forks, is_member))
    return std::nullopt;
  work.follow(std::move(pids));
  work.search_all();
  return work.list().empty() ? std::nullopt : std::optional(std::move(work));
}

StartedWork::StartedWork(std::vector<cli::Process> shells, const cli::Process& script,
                         std::optional<cli::Process> since)
    : ScriptWork(script),
      shells_(std::move(shells)),
      since_(since),
      shell_ignores_hangup_(ignores_signal(shells_.back().pid, SIGHUP)),
      job_seen_at_(net::now()) {}

bool StartedWork::is_new(const cli::Process& process) const {
  return !is_among(process, shells_) && !is_among(process, ancestors()) &&
         (!since_ || is_older(*since_, process));
}

// nohup(1) leaves no other trace. Programs such as apt ignore SIGHUP too, so a foreground command counts
// anyway.
bool StartedWork::may_be_under_nohup(const cli::Process& process) const {
  return !shell_ignores_hangup_ && ignores_signal(process.pid, SIGHUP);
}

bool StartedWork::is_under_lock(const cli::Process& orphan) const {
  return is_new(orphan) && !may_be_under_nohup(orphan);
}

bool StartedWork::excludes(pid_t pid) const {
  return is_renewer(pid);
}

// The shell's own jobs count however long they outlive it. An orphan's time runs from the last job that may
// have left it, and its descendants share that time.
std::set<pid_t> StartedWork::find_idle() {
  const auto now = net::now();
  auto idle = ScriptWork::find_idle();
  std::map<pid_t, base::Instant> ends;
  for (const auto& process : members_by_age()) {
    auto end = ends_.contains(process.pid) ? ends_.at(process.pid) : base::kNever;
    if (is_among(process, jobs_)) {
      if (!is_daemon(process)) job_seen_at_ = now;
    } else {
      end =
          std::min(end, ends.contains(process.parent) ? ends.at(process.parent) : job_seen_at_ + kOrphanWait);
    }
    ends.emplace(process.pid, end);
    if (now >= end) idle.insert(process.pid);
  }
  ends_ = std::move(ends);
  return idle;
}

}  // namespace lockctl
