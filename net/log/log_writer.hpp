// The log's way out, to somebody who may have stopped reading: whoever has something to say never waits.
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

// A thread of its own writes. O_NONBLOCK would do without, but it belongs to the open file, which the shell
// and other programs share.
class LogWriter {
 public:
  // Of lines that wait to be read; those beyond are lost, and counted.
  static constexpr std::size_t kBytesMax = 1u << 20;

  // `fd` stays open for as long as this object lives.
  explicit LogWriter(int fd);
  // Waits for what is being written.
  ~LogWriter();
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  // This process's own, which is never destroyed: its thread may wait for a reader when the process ends.
  static LogWriter& standard_error();

  // From any thread.
  void write(const LogLine& line);
  void use(LogFormat format) { format_ = format; }
  // Whether all that was said is out by then.
  bool flush(base::Duration within);
  // The same for a handler of signals, at any moment.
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
  std::uint64_t lost_ = 0;  // behind those
  bool is_ended_ = false;
  std::thread thread_;
};

}  // namespace net
