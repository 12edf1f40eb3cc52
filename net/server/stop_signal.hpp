// SIGTERM and SIGINT stop a server with exit code 0 in every phase of its life.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <cstdint>
#include <functional>

namespace net {

// Installs the handler for the rest of the process. While no StopSignal exists, a signal ends the process at
// once. That is safe because every step of a start survives a crash.
void handle_stop_signals();

// Delivers the signals to an event loop instead. Only one may exist at a time, and it must outlive all
// threads that start after it and do not block the signals.
//
// Asio's signal_set does not fit: its destructor drops queued signals and restores the default action.
class StopSignal {
 public:
  // Throws std::system_error if no file descriptor is available.
  explicit StopSignal(boost::asio::io_context& io);
  ~StopSignal() { finish(); }
  StopSignal(const StopSignal&) = delete;
  StopSignal& operator=(const StopSignal&) = delete;

  // Calls `stop` on the event loop for one signal, which may have arrived already.
  void await(std::function<void()> stop);
  // Ends the delivery. Returns true if any signal has arrived, whether it was delivered or not.
  bool finish();

 private:
  boost::asio::posix::stream_descriptor event_;
  std::uint64_t count_ = 0;
};

}  // namespace net
