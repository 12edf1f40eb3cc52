// A one-shot timer whose callback cannot outlive the wait that it belongs to.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>

#include "core/base/time.hpp"

namespace net {

// Asio still reports success for a wait that had expired, but not yet been handled, when its timer was
// cancelled, restarted or destroyed. This timer drops that completion, so a callback may use the timer's
// owner without a check. It belongs to the thread that runs its event loop.
class Timer {
 public:
  explicit Timer(boost::asio::io_context& io);
  explicit Timer(const boost::asio::any_io_executor& executor);

  // Replaces the pending wait. The event loop calls `expired` at most once, and never from within this call.
  // The callback may restart or destroy the timer.
  void start(base::Duration after, std::function<void()> expired);
  void cancel();

 private:
  boost::asio::steady_timer timer_;
  std::shared_ptr<std::function<void()>> expired_;  // The completion holds only a weak reference.
};

}  // namespace net
