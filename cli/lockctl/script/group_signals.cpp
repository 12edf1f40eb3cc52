#include "cli/lockctl/script/group_signals.hpp"

#include <csignal>
#include <unistd.h>

#include "cli/lockctl/process/process_probe.hpp"

namespace lockctl {
namespace {

// SIGHUP proves nothing, because the kernel also sends it after the normal exit of a session leader.
constexpr std::initializer_list<int> kEndingSignals = {SIGINT, SIGQUIT, SIGTERM};

// Ctrl-C at its prompt does not end it. A script may ignore SIGTSTP too, but has no reason to ignore SIGTTOU.
bool is_interactive_shell(const cli::Process& process) {
  return process.pid == process.group && is_shell(process.pid) && ignores_signal(process.pid, SIGTSTP) &&
         ignores_signal(process.pid, SIGTTOU);
}

}  // namespace

void become_witness(const cli::Process& script) {
  if (is_interactive_shell(script) || script.group <= 0 || ::setpgid(0, script.group) != 0) {
    ::setsid();
    return;
  }
  sigset_t blocked;
  ::sigfillset(&blocked);
  for (const int signal : kEndingSignals) {
    if (!ignores_signal(script.pid, signal)) continue;
    ::signal(signal, SIG_IGN);
    ::sigdelset(&blocked, signal);
  }
  ::sigprocmask(SIG_SETMASK, &blocked, nullptr);
}

bool has_witnessed_signal(pid_t witness) {
  return has_pending_signal(witness, kEndingSignals);
}

}  // namespace lockctl
