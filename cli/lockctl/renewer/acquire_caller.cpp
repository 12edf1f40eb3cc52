#include "cli/lockctl/renewer/acquire_caller.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ranges>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/common/environment.hpp"
#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/held_work/script_work.hpp"
#include "cli/lockctl/script/caller.hpp"
#include "core/base/parse_integer.hpp"

namespace lockctl {
namespace {

// A re-acquired hold ends with the enclosing run. In another container, nothing shows what is below it.
bool is_outside_of_run(pid_t pid) {
  const auto run = base::parse_integer<pid_t>(cli::environment("LOCKD_PID"));
  const auto is_below_run = [&](pid_t one) {
    return std::ranges::count(lineage_of(one) | std::views::drop(1), *run, &cli::Process::pid) > 0;
  };
  return run && is_below_run(::getpid()) && !is_below_run(pid);
}

}  // namespace

// The pidfds are opened first, so that reuse of a pid cannot matter from here on.
base::Result<AcquireCaller> AcquireCaller::find(const holder::DetachedAcquire& acquire,
                                                std::optional<pid_t> while_pid) {
  AcquireCaller found;
  auto& origin = found.origin_;
  origin.acquirer = cli::find_process(::getpid()).value_or(cli::Process());
  origin.shells = calling_shells();
  if (!origin.shells.empty()) origin.unit = unit_below(origin.shells.front(), lineage_of(::getpid()));
  if (while_pid) {
    const auto flag = "--while-pid " + std::to_string(*while_pid) + ": ";
    if (const auto kernel = check_kernel(); !kernel) return kernel.failure();
    found.script_ = WatchedScript::open(*while_pid);
    if (!found.script_)
      return base::Error{flag + std::strerror(errno) + "; use the PID of a running process, such as $$"};
    if (is_outside_of_run(*while_pid))
      return base::Error{
          flag + "the process is not a descendant of the enclosing lockctl; use one that is, such as $$"};
    origin.watched = found.script_->script();
    found.caller_ = found.script_;
    found.kills_ = acquire.kills.value_or(!is_interactive_shell(*origin.watched));
    const auto obstacle = acquire.kills == false ? "" : found.script_->find_obstacle(found.kills_);
    if (!obstacle.empty())
      return base::Error{flag + obstacle +
                         "; start the work with `lockctl run`, or accept that with --on-lost warn"};
    found.owners_ = find_owner_chain(*while_pid);
  } else if (!origin.shells.empty()) {
    // A stated lease or owner needs no caller, so a script may leave the request behind.
    if (acquire.is_plain() || !is_background_job(origin.acquirer, origin.shells.front()))
      found.caller_ = WatchedScript::open(origin.shells.front().pid);
    // A program may run the steps of several jobs, so only the stated owner identifies the holder.
    if (acquire.lock.request.terms.owner.size() != 0 && !is_shell(origin.shells.front().pid))
      origin.shells.clear();
  }
  return found;
}

// A pipe without a reader reports an error to its writer, whatever the events are.
int AcquireCaller::open_cancellation() const {
  const int all = ::epoll_create1(EPOLL_CLOEXEC);
  epoll_event readable{EPOLLIN, {}}, failed{0, {}};
  if (caller_) ::epoll_ctl(all, EPOLL_CTL_ADD, caller_->descriptor(), &readable);
  struct stat output {};
  if (::fstat(STDOUT_FILENO, &output) == 0 && S_ISFIFO(output.st_mode))
    ::epoll_ctl(all, EPOLL_CTL_ADD, STDOUT_FILENO, &failed);
  return all;
}

bool AcquireCaller::has_exited() const {
  return caller_ && caller_->has_exited();
}

std::string AcquireCaller::description() const {
  const auto script = origin_.watched || origin_.shells.empty() ? origin_.watched : origin_.shells.back();
  return script && origin_.unit == 0 ? " for process " + describe_processes({*script}) : "";
}

// The mark lets a later release find the orphans of the script.
WatchedScript* AcquireCaller::prepare(RenewedHold& hold) {
  if (!script_) {
    for (const auto& shell : origin_.shells) {
      if (is_shell(shell.pid)) add_mark(shell.pid, origin_.shells.back());
    }
    return nullptr;
  }
  hold.owners = owners_;
  hold.kills = kills_;
  script_->mark();
  return &*script_;
}

}  // namespace lockctl
