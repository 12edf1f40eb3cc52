#include "net/log/log_writer.hpp"

#include <cerrno>
#include <climits>
#include <csignal>
#include <poll.h>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace net {

LogWriter::LogWriter(int fd) : fd_(fd), format_(format_for(fd)) {
  // Logging an out-of-memory error must not need an allocation here.
  waiting_.reserve(kBytesMax);
  // The writer thread blocks all signals: other threads handle them, and SIGTTOU and SIGPIPE are unwanted.
  sigset_t all, previous_mask;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &previous_mask);
  try {
    thread_ = std::thread([this] { work(); });
  } catch (const std::system_error&) {
    // The server cannot run without threads anyway. write() falls back to blocking writes.
  }
  ::pthread_sigmask(SIG_SETMASK, &previous_mask, nullptr);
}

LogWriter::~LogWriter() {
  {
    const std::lock_guard lock(mutex_);
    is_ended_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

LogWriter& LogWriter::standard_error() {
  static auto& writer = *new LogWriter(STDERR_FILENO);
  return writer;
}

void LogWriter::write(const LogLine& line) {
  const auto whole = format_line(format_, line, std::chrono::system_clock::now());
  if (!thread_.joinable()) return write_out(whole);
  {
    const std::lock_guard lock(mutex_);
    is_flushed_ = false;
    // After one line is dropped, later lines are dropped too, so that the report of the loss is in order.
    if (lost_ > 0 || waiting_.size() + whole.size() > kBytesMax) {
      ++lost_;
    } else {
      waiting_ += whole;
    }
  }
  changed_.notify_all();
}

bool LogWriter::flush(base::Duration timeout) {
  std::unique_lock lock(mutex_);
  return changed_.wait_for(lock, timeout, [this] { return is_flushed_.load(); });
}

void LogWriter::work() {
  std::string lines;
  lines.reserve(kBytesMax);
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this] { return !is_flushed_ || is_ended_; });
    if (is_flushed_) return;
    lines.clear();
    std::swap(lines, waiting_);
    const auto lost = std::exchange(lost_, 0);
    lock.unlock();
    write_out(lines);
    if (lost > 0) write_out(line_of(lost));
    lock.lock();
    is_flushed_ = waiting_.empty() && lost_ == 0;
    if (is_flushed_) changed_.notify_all();
  }
}

std::string LogWriter::line_of(std::uint64_t lost) const {
  const auto text = std::to_string(lost) + (lost == 1 ? " log line" : " log lines") +
                    " dropped: the log reader is too slow";
  return format_line(format_, {Severity::error, "lockd", text}, std::chrono::system_clock::now());
}

// Each write has whole lines and at most PIPE_BUF bytes, so that lines of several servers do not interleave.
void LogWriter::write_out(std::string_view lines) const {
  while (!lines.empty()) {
    auto end = lines.substr(0, PIPE_BUF).rfind('\n');
    if (end == std::string_view::npos) end = lines.find('\n');
    const auto written = ::write(fd_, lines.data(), end + 1);
    if (written > 0) {
      lines.remove_prefix(static_cast<std::size_t>(written));
    } else if (written < 0 && errno == EAGAIN) {
      // Another program has made the open file non-blocking.
      pollfd ready{.fd = fd_, .events = POLLOUT, .revents = 0};
      ::poll(&ready, 1, -1);
    } else if (written == 0 || errno != EINTR) {
      return;  // The reader is gone.
    }
  }
}

}  // namespace net
