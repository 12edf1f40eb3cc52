#include "cli/lockctl/held_work/command_tree.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

#include "cli/common/procfs.hpp"
#include "cli/lockctl/held_work/process_names.hpp"
#include "net/os/clock.hpp"

namespace lockctl::guard {
namespace {

// When kill(2) returns, the signal is only pending. The process ends a moment later, or never if it is in an
// uninterruptible sleep.
constexpr base::Duration kFirstPause = std::chrono::microseconds(50),
                         kLongestPause = std::chrono::milliseconds(100);
// With unrelated or unkillable children, only scans show that the rest is gone, and one scan may miss a
// forking process.
constexpr int kCalmScans = 4;

// A shell without job control shields a background job from both keys.
bool is_shielded_from(int signal, pid_t pid) {
  return signal == SIGINT && ignores_signal(pid, SIGINT) && ignores_signal(pid, SIGQUIT);
}

// Reaps children and stores the command's status. Returns whether any was reaped, or nullopt if there are no
// children.
std::optional<bool> reap_children(pid_t command, int& command_status) {
  bool any = false;
  int status = 0;
  pid_t pid = 0;
  while ((pid = ::waitpid(-1, &status, WNOHANG)) > 0) {
    any = true;
    if (pid == command) command_status = status;
  }
  return pid < 0 && errno == ECHILD ? std::nullopt : std::optional(any);
}

// Without /proc only the command itself can be found.
Killed kill_command_alone(pid_t command) {
  Killed killed{SIGKILL};
  if (command <= 1) return killed;
  ::kill(command, SIGKILL);
  const auto begun = net::now();
  for (auto pause = kFirstPause; net::now() - begun < Work::kStuckAfter;
       pause = std::min(2 * pause, kLongestPause)) {
    if (::waitpid(command, &killed.status, WNOHANG) != 0) return killed;
    std::this_thread::sleep_for(pause);
  }
  killed.stuck = 1;
  return killed;
}

}  // namespace

CommandTree::CommandTree(Config config) : config_(std::move(config)), lockctl_group_(::getpgrp()) {}

// A subreaper without other threads has all its children in the first one, and so has a parent of orphans.
std::vector<pid_t> CommandTree::roots() const {
  return cli::children_of(config_.reaper, cli::Threads::first);
}

// A nested lockctl catches the signals that it has inherited as ignored, but only to pass them on.
bool CommandTree::command_ignores(int signal) const {
  return ignores_signal(config_.command, signal) || command_name_of(config_.command) == kLockctlName;
}

bool CommandTree::is_command_in_job() const {
  return ::getpgid(config_.command) == lockctl_group_;
}

void CommandTree::forward(int signal, Reach reach) {
  const auto has_reached = [&](pid_t group) {
    return reach == Reach::all || (reach == Reach::group && group == lockctl_group_);
  };
  const pid_t pid = config_.command;
  const auto command = pid == 0 ? std::nullopt : cli::find_process(pid);
  // Without /proc only the command is known.
  if (pid != 0 && !command) {
    if (!has_reached(::getpgid(pid))) ::kill(pid, signal);
    return;
  }
  const bool is_stop = signal == SIGTERM || signal == SIGINT;
  const bool is_reload = signal == SIGHUP || signal == SIGUSR1 || signal == SIGUSR2;
  if (is_stop) shutting_down_.clear();
  const pid_t job = command ? command->group : lockctl_group_;
  scan();
  for (const auto& process : members_by_age()) {
    const bool has_it = has_reached(process.group);
    const bool is_in_job =
        config_.mode == KillMode::mixed && command ? process.pid == pid : process.group == job;
    // A daemon takes the place of the command that has started it.
    const bool is_successor =
        config_.are_daemons_work && !command && is_reload && process.parent == config_.reaper;
    if (!has_it && !is_in_job && !is_successor) continue;
    has_it ? continue_for(signal, process) : signal_and_continue(process, signal);
    if (is_stop && !is_shielded_from(signal, process.pid))
      shutting_down_.emplace(process.pid, process.started);
  }
}

void CommandTree::terminate_by_mode() {
  if (config_.command == 0 || (config_.mode == KillMode::group && cli::procfs() >= 0)) return terminate();
  if (const auto command = cli::find_process(config_.command)) return signal_and_continue(*command, SIGTERM);
  ::kill(config_.command, SIGTERM);
}

// Kills a whole process group with one kill(2) if it cannot contain processes of the caller, that is, if its
// leader or its session belongs to the tree.
void CommandTree::before_signal(pid_t pid, int signal) {
  if (signal != SIGKILL) return;
  const pid_t group = ::getpgid(pid), session = ::getsid(pid);
  const bool is_own = group == pid || (session > 0 && session != config_.session);
  if (is_own && group > 1 && killed_groups_.insert(group).second) ::kill(-group, SIGKILL);
}

Killed CommandTree::kill_all(const std::function<void(std::uint64_t)>& on_stuck) {
  if (cli::procfs() < 0) return kill_command_alone(config_.command);
  int status = SIGKILL, calm_scans = 0;
  auto pause = kFirstPause;
  auto progress_at = net::now();
  for (bool is_reported = false;;) {
    killed_groups_.clear();
    const bool has_reached_new = kill();
    const auto has_reaped = reap_children(config_.command, status);
    // A subreaper without children has no descendants at all.
    if (!has_reaped) return {status};
    if (has_reached_new || *has_reaped) {
      pause = kFirstPause;
      progress_at = net::now();
      calm_scans = 0;
      continue;
    }
    const Killed left{status, members().size() - count_killed(), count_killed()};
    if (left.stuck > 0 ? net::now() - progress_at >= kStuckAfter : ++calm_scans >= kCalmScans) {
      if (list().empty() || !on_stuck) return left;
      if (!std::exchange(is_reported, true)) on_stuck(list().size());
    }
    std::this_thread::sleep_for(pause);
    pause = std::min(2 * pause, kLongestPause);
  }
}

holder::Leftovers CommandTree::survey() {
  using holder::Leftovers;
  scan();
  const auto has_stop_signal = [&](const auto& member) {
    return shutting_down_.contains({member.first, member.second.started});
  };
  if (std::ranges::any_of(members(), has_stop_signal)) return Leftovers::shutting_down;
  return is_over() ? Leftovers::daemons : Leftovers::working;
}

holder::LeftBehind CommandTree::describe() {
  scan();
  holder::LeftBehind left{members().size()};
  for (const auto& process : members_by_age()) {
    if (left.worker.empty() && !is_renewer(process.pid)) left.worker = command_name_of(process.pid);
  }
  return left;
}

}  // namespace lockctl::guard
