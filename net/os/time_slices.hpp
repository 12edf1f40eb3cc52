// Divides the event loop's time for clients into slices. Other ready work, such as messages from peers, runs
// between two slices, so that no number of active clients makes the cluster lose its leader.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <chrono>
#include <deque>
#include <functional>
#include <optional>
#include <utility>

#include "core/base/lifeline.hpp"

namespace net {

class TimeSlices {
 public:
  using Clock = std::function<std::chrono::steady_clock::time_point()>;
  explicit TimeSlices(boost::asio::io_context& io, Clock now = std::chrono::steady_clock::now)
      : io_(io), now_(std::move(now)) {}

  // Runs `work` at once if the current slice has time left, and otherwise in a later slice, in call order.
  template <class Work>
  void run(Work work) {
    ++arrived_;
    if (waiting_.empty() && has_time()) return work();
    waiting_.push_back(std::move(work));
  }

 private:
  // A slice is much shorter than the heartbeat interval of 50 ms.
  static constexpr std::chrono::milliseconds kSlice{5};

  // epoll reports 128 sockets at a time, and a peer's may come last. When this many are ready at once, all
  // are read before any is served. Each has at most one request here, so the delay is milliseconds.
  static constexpr std::size_t kBurstSize = 64;

  bool has_time() {
    if (!ends_) begin();
    return now_() < *ends_;
  }
  void begin() {
    ends_ = now_() + kSlice;
    call_next();
  }
  // The event loop is FIFO: when it runs this handler, it has run everything that was ready before.
  void call_next() {
    boost::asio::post(io_, lifeline_.guard([this] { next(); }));
  }
  void next() {
    const bool is_burst = std::exchange(arrived_, 0) >= kBurstSize;
    if (is_burst && !waiting_.empty()) return call_next();
    ends_.reset();
    while (!waiting_.empty() && has_time()) {
      const auto work = std::move(waiting_.front());
      waiting_.pop_front();
      work();
    }
  }

  boost::asio::io_context& io_;
  Clock now_;
  std::optional<std::chrono::steady_clock::time_point> ends_;  // end of the current slice
  std::deque<std::function<void()>> waiting_;
  std::size_t arrived_ = 0;
  base::Lifeline lifeline_;
};

}  // namespace net
