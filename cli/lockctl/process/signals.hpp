// Delivers signals, with their sender, as events of the event loop.
#pragma once

#include <functional>
#include <memory>
#include <sys/types.h>

namespace boost::asio {
class io_context;
}

namespace lockctl {

struct Signal {
  int number = 0;
  // The terminal sent it, for a key or a hang-up, so the whole foreground process group has received it.
  bool from_terminal = false;
  pid_t sender = 0;  // set if a process sent it

  // Returns whether the default action terminates the process.
  bool ends_process() const;
};

// Catches all terminating signals that another process may send, except those that were ignored at start-up,
// as nohup and background jobs intend. Only one instance may exist at a time.
class Signals {
 public:
  using OnSignal = std::function<void(const Signal&)>;
  using BeforeStop = std::function<void()>;

  explicit Signals(boost::asio::io_context& io);
  ~Signals();
  // Replaces the handlers. Ctrl-Z still stops this process, after `before_stop` has run.
  void handle(OnSignal on_signal, BeforeStop before_stop = nullptr);

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

// Returns 128+N, the exit code for signal N. For SIGINT and SIGQUIT end_process() also raises the signal,
// because a shell ends a script or loop only then, and not for an exit code.
int ended_by(int signal);
// main() calls this last.
int end_process(int code);

}  // namespace lockctl
