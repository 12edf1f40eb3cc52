#include "net/os/timer.hpp"

#include <utility>

namespace net {

Timer::Timer(boost::asio::io_context& io) : timer_(io) {}

Timer::Timer(const boost::asio::any_io_executor& executor) : timer_(executor) {}

void Timer::start(base::Duration after, std::function<void()> expired) {
  expired_ = std::make_shared<std::function<void()>>(std::move(expired));
  timer_.expires_after(after);
  timer_.async_wait([weak = std::weak_ptr(expired_)](const boost::system::error_code&) {
    if (const auto callback = weak.lock()) std::exchange(*callback, {})();
  });
}

void Timer::cancel() {
  expired_.reset();
  timer_.cancel();
}

}  // namespace net
