// SIGHUP makes a server reload its settings, and never ends it.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <functional>

#include "core/base/lifeline.hpp"

namespace net {

// Blocks SIGHUP, so that an early signal waits for the server. Call it before any thread starts.
void block_reload_signal();

class ReloadSignal {
 public:
  // `reload` is called on the event loop for each signal, and may be empty. The destructor blocks the signal
  // again.
  ReloadSignal(boost::asio::io_context& io, std::function<void()> reload);
  ~ReloadSignal() { block_reload_signal(); }
  ReloadSignal(const ReloadSignal&) = delete;
  ReloadSignal& operator=(const ReloadSignal&) = delete;

 private:
  void await();

  boost::asio::signal_set signals_;
  std::function<void()> reload_;
  base::Lifeline lifeline_;
};

}  // namespace net
