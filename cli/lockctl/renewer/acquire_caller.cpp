#include "cli/lockctl/renewer/acquire_caller.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ranges>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/common/environment.hpp"
#include "cli/lockctl/process/process_probe.hpp"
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

base::Status check_stoppable(const WatchedScript& script) {
  const auto refusal = "--on-lost kill cannot stop process " + std::to_string(script.process().pid);
  if (script.process().pid == 1)
    return base::Error{refusal +
                       ", which is an init process; use `lockctl run`, or start the container with " +
                       "an init process of its own"};
  if (!script.may_be_signaled()) return base::Error{refusal + ", which belongs to another user"};
  return base::Done{};
}

}  // namespace

// The pidfds are opened first, so that reuse of a pid cannot matter from here on.
base::Result<AcquireCaller> AcquireCaller::find(const holder::DetachedAcquire& acquire,
                                                std::optional<pid_t> while_pid) {
  AcquireCaller found;
  auto& origin = found.origin_;
  found.kills_ = acquire.kills;
  origin.acquirer = cli::find_process(::getpid()).value_or(cli::Process());
  origin.shells = calling_shells();
  if (while_pid) {
    const auto flag = "--while-pid " + std::to_string(*while_pid) + ": ";
    found.script_ = WatchedScript::open(*while_pid, /*has_work=*/true);
    if (!found.script_)
      return base::Error{flag + std::strerror(errno) + "; use the PID of a running process, such as $$"};
    if (is_outside_of_run(*while_pid))
      return base::Error{
          flag + "the process is not a descendant of the enclosing lockctl; use one that is, such as $$"};
    origin.watched = found.script_->process();
    found.caller_ = found.script_;
    found.is_script_ = !is_interactive_shell(*origin.watched);
    found.owners_ = find_owner_chain(*while_pid);
  } else if (!origin.shells.empty()) {
    const bool is_renewed = acquire.renewal == holder::DetachedAcquire::Renewal::plain;
    // A stated lease needs no caller, so a script may leave the request behind.
    if (is_renewed || !is_background_job(origin.acquirer, origin.shells.front()))
      found.caller_ = WatchedScript::open(origin.shells.front().pid, /*has_work=*/false);
    if (is_renewed) found.watch_script(origin.shells.back());
  }
  if (found.script_ && acquire.kills.value_or(false)) {
    if (const auto stoppable = check_stoppable(*found.script_); !stoppable) return stoppable.failure();
  }
  return found;
}

void AcquireCaller::watch_script(const cli::Process& script) {
  is_script_ = is_shell(script.pid) && !is_interactive_shell(script);
  script_ = WatchedScript::open(script.pid, /*has_work=*/is_script_);
  owners_ = find_owner_chain(script.pid);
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
  return script_ ? " for process " + describe_processes({script_->process()}) : "";
}

WatchedScript* AcquireCaller::prepare_renewal(RenewedHold& hold) {
  if (!script_) return nullptr;
  // A subshell that has outlived its script during the wait is a script of its own.
  if (!origin_.watched && script_->has_exited()) {
    const auto shells = calling_shells();
    if (!has_exited() && !shells.empty()) watch_script(shells.back());
    if (!script_) return nullptr;
  }
  hold.kind = origin_.watched ? HoldKind::while_pid : HoldKind::plain;
  hold.owners = owners_;
  hold.kills = kills_.value_or(is_script_);
  if (is_script_ || origin_.watched || hold.kills) script_->mark();
  return &*script_;
}

}  // namespace lockctl
