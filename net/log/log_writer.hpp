// Writes the log without ever blocking the caller, even if the reader has stopped reading.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <string>
#include <thread>

#include "core/base/time.hpp"
#include "net/log/log_format.hpp"

namespace net {

// A dedicated thread does the writing. O_NONBLOCK would avoid the thread, but it is a flag of the open file,
// which the shell and other programs share.
class LogWriter {
 public:
  // The limit on buffered lines. Further lines are dropped and counted.
  static constexpr std::size_t kBytesMax = 1u << 20;

  // `fd` must stay open for the lifetime of this object.
  explicit LogWriter(int fd);
  // Waits for the write in progress.
  ~LogWriter();
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  // Returns the process-wide writer. It is never destroyed, because its thread may be blocked at exit.
  static LogWriter& standard_error();

  // Any thread may call this.
  void write(const LogLine& line);
  void use(LogFormat format) { format_ = format; }
  // Returns whether all lines were written within the timeout.
  bool flush(base::Duration timeout);
  // This check is async-signal-safe.
  bool is_flushed() const noexcept { return is_flushed_; }

 private:
  void work();
  void write_out(std::string_view lines) const;
  std::string line_of(std::uint64_t lost) const;

  int fd_;
  std::atomic<LogFormat> format_;
  std::atomic<bool> is_flushed_ = true;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string waiting_;     // whole lines
  std::uint64_t lost_ = 0;  // lines dropped after `waiting_`
  bool is_ended_ = false;
  std::thread thread_;
};

}  // namespace net
