#include "cli/lockctl/process/command_tree.hpp"

#include <algorithm>
#include <csignal>
#include <unistd.h>

#include "cli/lockctl/process/kill_tree.hpp"
#include "cli/lockctl/process/process_names.hpp"

namespace lockctl::guard {
namespace {

// A shell without job control shields a background job from both keys.
bool is_shielded_from(int signal, pid_t pid) {
  return signal == SIGINT && ignores_signal(pid, SIGINT) && ignores_signal(pid, SIGQUIT);
}

}  // namespace

CommandTree::CommandTree(KillMode mode) : mode_(mode), session_(::getsid(0)), lockctl_group_(::getpgrp()) {}

// A nested lockctl catches the signals that it has inherited as ignored, but only to pass them on.
bool CommandTree::command_ignores(int signal) const {
  return ignores_signal(command_, signal) || command_name_of(command_) == kLockctlName;
}

bool CommandTree::is_command_in_job() const {
  return ::getpgid(command_) == lockctl_group_;
}

void CommandTree::forward(int signal, Reach reach) {
  const auto has_reached = [&](pid_t group) {
    return reach == Reach::all || (reach == Reach::group && group == lockctl_group_);
  };
  const auto command = command_ == 0 ? std::nullopt : cli::find_process(command_);
  // Without /proc only the command is known.
  if (command_ != 0 && !command) {
    if (!has_reached(::getpgid(command_))) ::kill(command_, signal);
    return;
  }
  const bool is_stop = signal == SIGTERM || signal == SIGINT;
  if (is_stop) shutting_down_.clear();
  const pid_t job = command ? command->group : lockctl_group_;
  for (const auto& process : cli::descendants_of(::getpid())) {
    const bool has_it = has_reached(process.group);
    if (!has_it && (mode_ == KillMode::mixed && command ? process.pid != command_ : process.group != job))
      continue;
    has_it ? continue_for(signal, process) : signal_and_continue(process, signal);
    if (is_stop && !is_shielded_from(signal, process.pid))
      shutting_down_.emplace(process.pid, process.started);
  }
}

void CommandTree::terminate() {
  const auto tree = cli::descendants_of(::getpid());
  if (tree.empty() && command_ != 0) ::kill(command_, SIGTERM);
  for (const auto& process : tree) {
    if (mode_ == KillMode::mixed && command_ != 0 && process.pid != command_) continue;
    if (terminated_.emplace(process.pid, process.started).second) signal_and_continue(process, SIGTERM);
  }
}

// The mount option hidepid hides the processes of other users from /proc, but not their sessions.
std::vector<cli::Process> CommandTree::leftovers(bool with_daemons) const {
  auto tree = cli::descendants_of(::getpid());
  for (const pid_t child : cli::children_of(::getpid())) {
    if (std::ranges::count(tree, child, &cli::Process::pid) == 0)
      tree.push_back({.pid = child, .session = ::getsid(child)});
  }
  std::erase_if(tree, [&](const cli::Process& one) { return !with_daemons && is_daemon(one, session_); });
  return tree;
}

holder::Leftovers CommandTree::survey() const {
  using holder::Leftovers;
  const auto children = cli::children_of(::getpid());
  const auto tree = leftovers(/*with_daemons=*/true);
  const auto has_stop_signal = [&](const cli::Process& one) {
    return shutting_down_.contains({one.pid, one.started});
  };
  if (std::ranges::any_of(tree, has_stop_signal)) return Leftovers::shutting_down;
  const auto is_work = [&](const cli::Process& one) { return !is_daemon(one, session_); };
  // A scan misses a process whose parent exits meanwhile. That process is then a new child of this one.
  const bool is_complete = cli::children_of(::getpid()) == children;
  return is_complete && std::ranges::none_of(tree, is_work) ? Leftovers::daemons : Leftovers::working;
}

holder::LeftBehind CommandTree::describe() const {
  holder::LeftBehind left;
  for (const auto& process : cli::descendants_of(::getpid())) {
    ++left.processes;
    if (left.worker.empty() && !is_renewer(process.pid)) left.worker = command_name_of(process.pid);
  }
  return left;
}

}  // namespace lockctl::guard
