#include "cli/lockctl/process/output_capture.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "cli/common/inherited.hpp"
#include "cli/common/write_all.hpp"
#include "cli/lockctl/process/descriptors.hpp"
#include "cli/lockctl/held_work/process_names.hpp"

namespace lockctl {
namespace {

constexpr int kFirstFree = 10;  // above what a shell's redirections use

// A reader that has gone is then an error of write(2), and no end of the job.
void block_signals() {
  sigset_t all;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, nullptr);
}

}  // namespace

base::Result<std::unique_ptr<OutputCapture>> OutputCapture::begin(int stream, std::size_t kept_bytes) {
  int pipe[2], stop[2];
  const int out = ::fcntl(stream, F_DUPFD_CLOEXEC, kFirstFree);
  if (out < 0 || ::pipe2(pipe, O_CLOEXEC) != 0 || ::pipe2(stop, O_CLOEXEC) != 0)
    return base::Error{std::string("cannot capture the output of the command: ") + std::strerror(errno),
                       base::ErrorCode::system};
  ::fcntl(pipe[0], F_SETFL, O_NONBLOCK);
  ::dup2(pipe[1], stream);
  ::close(pipe[1]);
  return std::unique_ptr<OutputCapture>(
      new OutputCapture(stream, kept_bytes, out, pipe[0], stop[0], stop[1]));
}

OutputCapture::~OutputCapture() {
  stop();
  if (thread_.joinable()) {
    // Whoever does not read must not keep this process.
    if (done_) {
      thread_.join();
      leave_to_copier();
    } else {
      thread_.detach();
    }
  }
}

void OutputCapture::restore() {
  ::dup2(out_, stream_);
}

void OutputCapture::start() {
  // Whoever closes standard output wants nothing of it.
  if (stream_ == STDOUT_FILENO && cli::stdout_was_closed()) out_ = -1;
  thread_ = std::thread([this] { pass(); });
}

void OutputCapture::stop() {
  if (stop_out_ >= 0) ::close(std::exchange(stop_out_, -1));
}

void OutputCapture::pass() {
  block_signals();
  bool stopping = false;
  while (!stopping) {
    pollfd events[] = {{in_, POLLIN, 0}, {stop_in_, POLLIN, 0}};
    ::poll(events, 2, -1);
    stopping = events[1].revents != 0;
    if (!pass_some()) break;
  }
  done_ = true;
}

// A process that was left running may still have the pipe, and would get SIGPIPE without a reader. The copier
// is a daemon too, and ends with the last writer.
void OutputCapture::leave_to_copier() {
  pollfd pipe{in_, POLLIN, 0};
  ::poll(&pipe, 1, 0);
  if (pipe.revents != POLLHUP && ::fork() == 0) {
    block_signals();
    ::setsid();
    ::prctl(PR_SET_NAME, kOutputCopierName);
    [[maybe_unused]] const int moved = ::chdir("/");
    close_all_except({in_, out_});
    ::close_range(STDIN_FILENO, STDERR_FILENO, 0);
    stop_in_ = -1;
    pass();
    ::_exit(0);
  }
  ::close(in_);
}

void OutputCapture::keep(std::string_view chunk) {
  cut_ = cut_ || kept_.size() + chunk.size() > most_;
  kept_ += stream_ == STDOUT_FILENO ? chunk.substr(0, most_ - kept_.size()) : chunk;
  kept_.erase(0, kept_.size() - std::min(kept_.size(), most_));
}

// Passes on only what the pipe holds now, because a daemon may never stop writing. Returns false if every
// writer is gone.
bool OutputCapture::pass_some() {
  char chunk[16 * 1024];
  int left = 0;
  ::ioctl(in_, FIONREAD, &left);
  do {
    const auto n = ::read(in_, chunk, sizeof chunk);
    if (n <= 0) return n < 0;
    left -= static_cast<int>(n);
    const auto size = static_cast<std::size_t>(n);
    keep({chunk, size});
    if (out_ < 0 || cli::write_all(out_, {chunk, size})) continue;
    if (errno != EPIPE) write_error_ = errno;
    out_ = -1;
  } while (left > 0);
  return true;
}

}  // namespace lockctl
