// The event loop's time for clients, in slices: between two of them comes whatever else is due, such as what
// other servers have sent. However many clients speak at once, the cluster keeps its leader.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <chrono>
#include <deque>
#include <functional>
#include <optional>
#include <utility>

#include "net/os/lifeline.hpp"

namespace net {

class TimeSlices {
 public:
  using Clock = std::function<std::chrono::steady_clock::time_point()>;
  explicit TimeSlices(boost::asio::io_context& io, Clock now = std::chrono::steady_clock::now)
      : io_(io), now_(std::move(now)) {}

  // Does it at once while this slice lasts, else in a later one: in the order of calls.
  template <class Work>
  void run(Work work) {
    ++arrived_;
    if (waiting_.empty() && has_time()) return work();
    waiting_.push_back(std::move(work));
  }

 private:
  // Far below the 50 ms between two heartbeats.
  static constexpr std::chrono::milliseconds kSlice{5};

  // epoll tells of 128 sockets at a time, and of another server's perhaps last: where so many come at once,
  // all are heard before any is served. Each has one request here at most, so that takes milliseconds.
  static constexpr std::size_t kCrowd = 64;

  bool has_time() {
    if (!ends_) begin();
    return now_() < *ends_;
  }
  void begin() {
    ends_ = now_() + kSlice;
    call_next();
  }
  // The loop takes things in their order: once it comes to this, it has seen to all that was due before.
  void call_next() {
    boost::asio::post(io_, lifeline_.guard([this] { next(); }));
  }
  void next() {
    const bool is_crowded = std::exchange(arrived_, 0) >= kCrowd;
    if (is_crowded && !waiting_.empty()) return call_next();
    ends_.reset();
    while (!waiting_.empty() && has_time()) {
      const auto work = std::move(waiting_.front());
      waiting_.pop_front();
      work();
    }
  }

  boost::asio::io_context& io_;
  Clock now_;
  std::optional<std::chrono::steady_clock::time_point> ends_;  // of the slice that has begun
  std::deque<std::function<void()>> waiting_;
  std::size_t arrived_ = 0;
  Lifeline lifeline_;
};

}  // namespace net
