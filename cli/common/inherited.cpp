#include "cli/common/inherited.hpp"

#include <fcntl.h>
#include <optional>
#include <unistd.h>

namespace cli {
namespace {

std::optional<SignalState> inherited;
bool stdout_closed = false;

bool is_closed(int fd) {
  return ::fcntl(fd, F_GETFD) < 0;
}

}  // namespace

SignalState SignalState::now() {
  SignalState state;
  for (int signal = 1; signal < static_cast<int>(state.actions_.size()); ++signal) {
    ::sigaction(signal, nullptr, &state.actions_[static_cast<std::size_t>(signal)]);
  }
  ::sigprocmask(SIG_SETMASK, nullptr, &state.mask_);
  return state;
}

void SignalState::restore() const {
  for (int signal = 1; signal < static_cast<int>(actions_.size()); ++signal) {
    ::sigaction(signal, &actions_[static_cast<std::size_t>(signal)], nullptr);
  }
  ::sigprocmask(SIG_SETMASK, &mask_, nullptr);
}

void take_over_process() {
  stdout_closed = is_closed(STDOUT_FILENO);
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    // open() returns the lowest free descriptor, which is the closed one.
    const int direction = fd == STDIN_FILENO ? O_WRONLY : O_RDONLY;
    if (is_closed(fd)) [[maybe_unused]]
      const int opened = ::open("/dev/null", direction | O_CLOEXEC);
  }
  inherited = SignalState::now();
  ::signal(SIGCHLD, SIG_DFL);
}

const SignalState& inherited_signals() {
  if (!inherited) inherited = SignalState::now();
  return *inherited;
}

bool stdout_was_closed() {
  return stdout_closed;
}

}  // namespace cli
