#include "cli/lockctl/held_work/watched_script.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "cli/lockctl/held_work/process_names.hpp"

namespace lockctl {

std::optional<WatchedScript> WatchedScript::open(pid_t pid) {
  const int descriptor = static_cast<int>(::syscall(SYS_pidfd_open, pid, 0));
  if (descriptor < 0) return std::nullopt;
  return WatchedScript(cli::find_process(pid).value_or(cli::Process{.pid = pid}), descriptor);
}

WatchedScript::WatchedScript(const cli::Process& script, int descriptor)
    : ScriptWork(script), descriptor_(descriptor), own_lineage_(lineage_of(::getpid())) {}

bool WatchedScript::has_exited() const {
  pollfd exited{descriptor_, POLLIN, 0};
  return ::poll(&exited, 1, 0) > 0;
}

std::string WatchedScript::find_obstacle(bool must_stop) const {
  const pid_t pid = script().pid;
  if (must_stop && pid == 1)
    return "it is the first process of a container, which no signal from inside can stop";
  if (must_stop && ::kill(pid, 0) != 0 && errno == EPERM)
    return "it belongs to another user, and cannot be stopped";
  if (!cli::find_process(1))
    return "/proc is missing or has the option hidepid, so the commands that outlive it cannot be found";
  if (!has_room_for_mark(pid))
    return "it has a hard limit of `ulimit -x`, so the commands that outlive it cannot be recognized";
  return "";
}

// If the script has not started the request, as with `--while-pid $!`, all that it does is its work.
// Otherwise it may have been marked for an earlier lock.
bool WatchedScript::is_under_lock(const cli::Process& process) const {
  return !is_among(script(), own_lineage_) || is_among(process, own_lineage_) ||
         is_older(own_lineage_.front(), process);
}

// The renewer is an orphan itself, and the nearest ancestor that adopts any has become its parent.
bool WatchedScript::may_adopt(const cli::Process& ancestor) const {
  const auto adopter = std::ranges::find(own_lineage_, ::getppid(), &cli::Process::pid);
  return adopter == own_lineage_.end() || !is_among(ancestor, {own_lineage_.begin(), adopter});
}

void WatchedScript::mark() const {
  add_mark(script().pid, script());
  for (const auto& process : cli::descendants_of(script().pid)) {
    if (is_under_lock(process)) add_mark(process.pid, script());
  }
}

std::vector<pid_t> WatchedScript::roots() const {
  return has_exited() ? std::vector<pid_t>() : std::vector{script().pid};
}

// While the script runs undisturbed, its children may be older than the lock.
bool WatchedScript::excludes(pid_t pid) const {
  return pid != script().pid && (is_renewer(pid) || (!is_stopping() && !has_exited()));
}

}  // namespace lockctl
