#include "cli/lockctl/process/signals.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <cerrno>
#include <csignal>
#include <deque>
#include <fcntl.h>
#include <memory>
#include <optional>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>
#include <utility>
#include <vector>

#include "cli/common/exit_code.hpp"
#include "core/base/check.hpp"

namespace lockctl {
namespace {

// The list omits signals for faults of this process, signals without a default effect, and stop signals other
// than Ctrl-Z, which need no notice.
std::vector<int> handled_signals() {
  std::vector<int> all = {SIGHUP, SIGINT,  SIGQUIT,   SIGTERM, SIGUSR1,  SIGUSR2, SIGALRM,
                          SIGPWR, SIGPOLL, SIGVTALRM, SIGPROF, SIGWINCH, SIGCONT, SIGTSTP};
  for (int signal = SIGRTMIN; signal <= SIGRTMAX; ++signal) all.push_back(signal);
  return all;
}

volatile std::sig_atomic_t first_stop_signal = 0;
int doubtful_stop_signal = 0;
int pipe_end = -1;  // write end of the pipe to the event loop
sigset_t ignored_at_start;

bool was_ignored(int number) {
  return ::sigismember(&ignored_at_start, number) == 1;
}

// The handler writes to a pipe. signalfd(2) would require all threads, also those of libraries, to block the
// signals.
void on_signal(int number, siginfo_t* info, void*) {
  const int error = errno;
  const Signal signal{number, info->si_code <= 0 ? info->si_pid : 0};
  if (!was_ignored(number)) note_stop_signal(signal);
  [[maybe_unused]] const auto written = ::write(pipe_end, &signal, sizeof signal);
  errno = error;
}

void install(int number) {
  struct sigaction action {};
  action.sa_sigaction = &on_signal;
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  ::sigfillset(&action.sa_mask);
  ::sigaction(number, &action, nullptr);
}

constexpr std::size_t kUndeliveredMax = 1024;

std::optional<int> ended_by_signal;

}  // namespace

holder::Event Signal::event() const {
  using holder::Event;
  if (number == SIGTERM || number == SIGINT) return Event::stop_signal;
  if (number == SIGHUP) return Event::hangup_signal;
  if (number == SIGQUIT) return Event::quit_signal;
  if (number == SIGUSR1 || number == SIGUSR2) return Event::user_signal;
  return number == SIGCONT || number == SIGWINCH ? Event::passive_signal : Event::fatal_signal;
}

bool Signal::ends_wait(holder::Stage stage) const {
  return holder::action_for(stage, event()) == holder::Action::give_up;
}

int stop_signal() {
  return first_stop_signal;
}

void note_stop_signal(const Signal& signal) {
  if (first_stop_signal == 0 && signal.event() == holder::Event::stop_signal)
    first_stop_signal = signal.number;
}

void forget_stop_signal() {
  first_stop_signal = 0;
}

int possible_stop_signal() {
  return stop_signal() != 0 ? stop_signal() : doubtful_stop_signal;
}

void note_possible_stop_signal(const Signal& signal) {
  if (signal.event() == holder::Event::stop_signal) doubtful_stop_signal = signal.number;
}

// A handler is used, because the command would inherit SIG_IGN.
void survive_reload_signals() {
  for (const int number : handled_signals()) {
    const Signal signal{number};
    if (!signal.ends_wait() || signal.ends_wait(holder::Stage::standby)) continue;
    if (::signal(number, [](int) {}) == SIG_IGN) ::signal(number, SIG_IGN);
  }
}

struct Signals::Impl : std::enable_shared_from_this<Impl> {
  explicit Impl(boost::asio::io_context& io) : reader(io) {
    CHECK(pipe_end < 0);
    int pipe[2];
    CHECK(::pipe2(pipe, O_CLOEXEC | O_NONBLOCK) == 0);
    reader.assign(pipe[0]);
    pipe_end = pipe[1];
    ::sigemptyset(&ignored_at_start);
    for (const int number : handled_signals()) {
      struct sigaction before {};
      if (::sigaction(number, nullptr, &before) != 0) continue;
      if (before.sa_handler == SIG_IGN) {
        ::sigaddset(&ignored_at_start, number);
        continue;
      }
      replaced.emplace_back(number, before);
      install(number);
    }
  }

  void end() {
    for (const auto& [number, before] : replaced) ::sigaction(number, &before, nullptr);
    ::close(std::exchange(pipe_end, -1));
    reader.close();
  }

  void listen() {
    reader.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                      [self = shared_from_this()](const boost::system::error_code& error) {
                        if (error || !self->reader.is_open()) return;
                        self->receive();
                        self->listen();
                      });
  }

  void receive() {
    Signal signal;
    while (reader.is_open() &&
           ::read(reader.native_handle(), &signal, sizeof signal) == static_cast<ssize_t>(sizeof signal)) {
      if (was_ignored(signal.number)) {
        if (on_ignored) on_ignored(signal);
      } else if (signal.number == SIGTSTP) {
        stop();
      } else if (undelivered.size() < kUndeliveredMax) {
        undelivered.push_back(signal);
      }
    }
    while (reader.is_open() && handler && !undelivered.empty()) {
      signal = undelivered.front();
      undelivered.pop_front();
      handler(signal);
    }
  }

  // Raises SIGTSTP instead of SIGSTOP, because it has no effect in an orphaned process group, which nothing
  // could continue.
  void stop() const {
    if (before_stop) before_stop();
    ::signal(SIGTSTP, SIG_DFL);
    ::raise(SIGTSTP);
    install(SIGTSTP);
  }

  boost::asio::posix::stream_descriptor reader;
  std::vector<std::pair<int, struct sigaction>> replaced;
  std::deque<Signal> undelivered;
  OnSignal handler;
  OnSignal on_ignored;
  BeforeStop before_stop;
};

Signals::Signals(boost::asio::io_context& io) : impl_(std::make_shared<Impl>(io)) {
  impl_->listen();
}

Signals::~Signals() {
  impl_->end();
}

void Signals::handle(OnSignal on_signal, BeforeStop before_stop) {
  impl_->handler = std::move(on_signal);
  impl_->before_stop = std::move(before_stop);
  if (impl_->handler && !impl_->undelivered.empty())
    boost::asio::post(impl_->reader.get_executor(), [impl = impl_] { impl->receive(); });
}

void Signals::handle_ignored(OnSignal on_signal) {
  impl_->on_ignored = std::move(on_signal);
  for (const int number : handled_signals()) {
    if (!was_ignored(number) || number == SIGTSTP) continue;
    impl_->on_ignored ? install(number) : static_cast<void>(::signal(number, SIG_IGN));
  }
}

void Signals::deliver() {
  impl_->receive();
}

int ended_by(int signal) {
  if (signal == SIGINT || signal == SIGQUIT) ended_by_signal = signal;
  return cli::kSignalBase + signal;
}

int end_process(int code) {
  if (!ended_by_signal || code != cli::kSignalBase + *ended_by_signal) return code;
  // The command may have written a core file. One of this process would be useless.
  const rlimit none{0, 0};
  ::setrlimit(RLIMIT_CORE, &none);
  ::prctl(PR_SET_DUMPABLE, 0);
  ::signal(*ended_by_signal, SIG_DFL);
  sigset_t own;
  ::sigemptyset(&own);
  ::sigaddset(&own, *ended_by_signal);
  ::sigprocmask(SIG_UNBLOCK, &own, nullptr);
  ::raise(*ended_by_signal);
  return code;  // PID 1 of a container is not ended by the signal
}

}  // namespace lockctl
