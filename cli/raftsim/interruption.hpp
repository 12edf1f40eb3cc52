// At the first Ctrl-C, SIGTERM or SIGHUP a long-running verb stops, reports its results and writes its output
// files. A second signal ends the process at once.
#pragma once

#include <csignal>

namespace raftsim {

// Catches these signals for its lifetime, unless they were ignored. Only one instance may exist at a time.
class Interruption {
 public:
  Interruption();
  ~Interruption();
  Interruption(const Interruption&) = delete;
  Interruption& operator=(const Interruption&) = delete;
};

// Returns the signal received since the last Interruption was created, or 0.
const volatile std::sig_atomic_t& interrupting_signal();
inline bool interrupted() {
  return interrupting_signal() != 0;
}

// main() calls this last. An interrupted process dies by its signal, so that a shell also stops its loop.
// Otherwise this returns `code`.
int end_process(int code);

}  // namespace raftsim
