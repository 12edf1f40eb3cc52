// Normalises the state that a process inherits, and saves it for the commands that the process starts.
#pragma once

#include <array>
#include <csignal>

namespace cli {

// The signal dispositions and the signal mask.
class SignalState {
 public:
  static SignalState now();
  void restore() const;

 private:
  std::array<struct sigaction, 65> actions_{};
  sigset_t mask_{};
};

// main() calls this first. Closed standard descriptors are opened, so that no other file gets their numbers;
// reading and writing still fail, and executed programs find them closed. An ignored SIGCHLD is reset to its
// default, because it would discard the exit status of children.
void take_over_process();

// Returns the state from before take_over_process().
const SignalState& inherited_signals();

// Returns whether standard output was closed when this process started.
bool stdout_was_closed();

}  // namespace cli
