#include "cli/lockctl/script/watched_script.hpp"

#include <algorithm>
#include <csignal>
#include <ctime>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/process/kill_tree.hpp"
#include "cli/lockctl/process/process_names.hpp"
#include "cli/lockctl/script/script_mark.hpp"
#include "cli/lockctl/script/waiting_processes.hpp"

namespace lockctl {

std::optional<WatchedScript> WatchedScript::open(pid_t pid) {
  const int descriptor = static_cast<int>(::syscall(SYS_pidfd_open, pid, 0));
  if (descriptor < 0) return std::nullopt;
  return WatchedScript(cli::find_process(pid).value_or(cli::Process{.pid = pid}), descriptor);
}

WatchedScript::WatchedScript(cli::Process script, int descriptor)
    : script_(script),
      descriptor_(descriptor),
      ancestors_(lineage_of(script.parent)),
      own_lineage_(lineage_of(::getpid())) {}

bool WatchedScript::may_be_signaled() const {
  return ::syscall(SYS_pidfd_send_signal, descriptor_, 0, nullptr, 0) == 0 || errno != EPERM;
}

bool WatchedScript::has_exited() const {
  pollfd exited{descriptor_, POLLIN, 0};
  return ::poll(&exited, 1, 0) > 0;
}

// If the script has not started the request, as with `--while-pid $!`, all that it does is its work.
void WatchedScript::mark() const {
  add_mark(script_.pid, script_);
  const bool is_caller = is_among(script_, own_lineage_);
  for (const auto& process : cli::descendants_of(script_.pid)) {
    if (!is_caller || is_among(process, own_lineage_) || is_older(own_lineage_.front(), process))
      add_mark(process.pid, script_);
  }
}

// Scans take at most 10% of a processor. They become rarer, because the work may last for days.
base::Duration WatchedScript::scan() {
  constexpr base::Duration kIdlePause = std::chrono::seconds(1), kPauseMax = std::chrono::milliseconds(200);
  is_running_ = !has_exited();
  if (!is_stopping_ && is_running_) return kIdlePause;
  const auto begun = std::clock();
  update();
  const std::chrono::microseconds took(std::clock() - begun);
  pause_ = is_stopping_ ? kStoppingScanPeriod : std::min(pause_ + pause_ / 8, kPauseMax);
  return std::max<base::Duration>(pause_, 10 * took);
}

// A process that forks and exits during the scan leaves a new orphan, which the second list has.
void WatchedScript::update() {
  const auto list_orphans = [this] {
    auto pids = possible_orphans(ancestors_);
    if (!is_stopping_) std::erase_if(pids, [this](pid_t pid) { return ::getsid(pid) != script_.session; });
    return pids;
  };
  const auto listed = list_orphans();
  add_orphans(listed);
  std::erase_if(members_, [](const auto& member) { return lockctl::has_exited(member.second); });
  std::vector<pid_t> open;
  if (is_running_) open.push_back(script_.pid);
  for (const auto& [pid, member] : members_) open.push_back(pid);
  for (std::set<pid_t> seen; !open.empty();) {
    const pid_t pid = open.back();
    open.pop_back();
    if (!seen.insert(pid).second) continue;
    if (pid != script_.pid) add(pid);
    if (pid == script_.pid || members_.contains(pid))
      std::ranges::copy(cli::children_of(pid), std::back_inserter(open));
  }
  is_complete_ = list_orphans() == listed;
}

// A daemon is found again by its mark if the script is stopped.
void WatchedScript::add(pid_t pid) {
  const auto process = cli::find_process(pid);
  if (process && process->alive() && !is_renewer(pid) &&
      (is_stopping_ || !is_daemon(*process, script_.session))) {
    members_[pid] = *process;
  } else {
    members_.erase(pid);
  }
}

// The script may have been marked for an earlier lock.
void WatchedScript::add_orphans(const std::vector<pid_t>& pids) {
  const bool is_caller = is_among(script_, own_lineage_);
  for (const pid_t pid : pids) {
    const auto process = members_.contains(pid) ? std::nullopt : cli::find_process(pid);
    if (!process || is_older(*process, script_)) continue;
    const bool is_earlier =
        is_caller && is_older(*process, own_lineage_.front()) && !is_among(*process, own_lineage_);
    if (!is_earlier && is_orphan_of(*process, script_)) members_.emplace(pid, *process);
  }
}

bool WatchedScript::is_work_over() const {
  return !is_running_ && is_complete_ && (is_stopping_ ? members_.empty() : keepers().empty());
}

std::vector<cli::Process> WatchedScript::work() const {
  std::vector<cli::Process> processes;
  if (is_running_) processes.push_back(script_);
  for (const auto& [pid, member] : members_) processes.push_back(member);
  std::ranges::sort(processes, is_older);
  return processes;
}

std::vector<cli::Process> WatchedScript::keepers() const {
  if (is_running_ || is_stopping_) return {};
  auto processes = work();
  const auto waiting = waiting_processes(members_, waiters_);
  std::erase_if(processes, [&](const cli::Process& process) { return waiting.contains(process.pid); });
  return processes;
}

void WatchedScript::signal_script(int signal) const {
  ::syscall(SYS_pidfd_send_signal, descriptor_, signal, nullptr, 0);
}

// The script is signaled first, so that it does not continue with its next command. Its children are read
// before that, because not all of them have its mark. A stopped process is continued, so that it can exit.
void WatchedScript::terminate() {
  begin_stop();
  scan();
  signal_script(SIGTERM);
  signal_script(SIGCONT);
  signal_commands(SIGTERM);
}

// A scan of many processes takes longer than the margin of the lease, so the known ones are killed first.
void WatchedScript::kill() {
  if (!std::exchange(is_stopping_, true)) scan();
  signal_script(SIGKILL);
  for (const auto& [pid, member] : members_) cli::send_signal(member, SIGKILL);
  for (const auto& [pid, member] : members_) hurry(pid);
  signal_commands(SIGKILL);
}

// A stopped process cannot fork, and keeps its children. The script is never stopped, because its parent
// would react to that.
void WatchedScript::signal_commands(int signal) {
  std::set<pid_t> seen;
  std::vector<cli::Process> stopped;
  constexpr int kRoundsMax = 100;
  for (int round = 0; round < kRoundsMax; ++round) {
    scan();
    const auto before = stopped.size();
    for (const auto& [pid, member] : members_) {
      if (seen.insert(pid).second) cli::send_signal(stopped.emplace_back(member), SIGSTOP);
    }
    if (stopped.size() == before) break;
  }
  for (const auto& process : stopped) cli::send_signal(process, signal);
  for (const auto& process : stopped) cli::send_signal(process, SIGCONT);
}

}  // namespace lockctl
