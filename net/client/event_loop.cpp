#include "net/client/event_loop.hpp"

#include <boost/asio/post.hpp>
#include <utility>

#include "net/os/clock.hpp"
#include "net/os/random.hpp"
#include "net/os/timer.hpp"

namespace net {

namespace {

class LoopTimer : public client::Timer {
 public:
  explicit LoopTimer(boost::asio::io_context& io) : timer_(io) {}

  void start(base::Duration after, std::function<void()> expired) override {
    timer_.start(after, std::move(expired));
  }
  void cancel() override { timer_.cancel(); }

 private:
  net::Timer timer_;
};

}  // namespace

base::Instant EventLoop::now() const {
  return net::now();
}

std::chrono::nanoseconds EventLoop::wall_time() const {
  return std::chrono::system_clock::now().time_since_epoch();
}

std::uint64_t EventLoop::random_seed() {
  return random_number();
}

void EventLoop::post(std::function<void()> callback) {
  boost::asio::post(io_, std::move(callback));
}

std::unique_ptr<client::Timer> EventLoop::make_timer() {
  return std::make_unique<LoopTimer>(io_);
}

}  // namespace net
