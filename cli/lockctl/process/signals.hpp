// Delivers signals, with their sender, as events of the event loop.
#pragma once

#include <functional>
#include <memory>
#include <sys/types.h>

#include "core/holder/interventions.hpp"

namespace boost::asio {
class io_context;
}

namespace lockctl {

struct Signal {
  int number = 0;
  pid_t sender = 0;  // set if a process sent it

  holder::Event event() const;
  // Returns whether it ends the wait for a lock, which is in the stage `waiting` or `standby`.
  bool ends_wait(holder::Stage stage = holder::Stage::waiting) const;
};

// Catches all terminating signals that another process may send. Those that were ignored at start-up, as
// under nohup or in a background job, never reach the main handler. Only one instance may exist at a time.
class Signals {
 public:
  using OnSignal = std::function<void(const Signal&)>;
  using BeforeStop = std::function<void()>;

  explicit Signals(boost::asio::io_context& io);
  ~Signals();
  // Replaces the handlers. Ctrl-Z still stops this process, after `before_stop` has run.
  // Signals that arrive while there is no handler wait for the next one.
  void handle(OnSignal on_signal, BeforeStop before_stop = nullptr);
  // Replaces the handler of the signals that were ignored at start-up. Without one they are ignored.
  void handle_ignored(OnSignal on_signal);
  // Calls the handler for the signals that have arrived, without waiting for the event loop.
  void deliver();

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

// Returns the first SIGTERM or SIGINT that any instance of Signals has caught, or 0.
int stop_signal();
// Counts a signal for stop_signal(). Signals does that for all that were not ignored at start-up.
void note_stop_signal(const Signal& signal);
// Lets stop_signal() return 0 again, because the signal was not meant for this process.
void forget_stop_signal();
// These are like the first two, but also count a signal that may have come from the command itself.
int possible_stop_signal();
void note_possible_stop_signal(const Signal& signal);
// Lets this process survive the signals that do not end a standby, also while no instance of Signals exists.
void survive_reload_signals();

// Returns 128+N, the exit code for signal N. For SIGINT and SIGQUIT end_process() also raises the signal,
// because a shell ends a script or loop only then, and not for an exit code.
int ended_by(int signal);
// main() calls this last.
int end_process(int code);

}  // namespace lockctl
