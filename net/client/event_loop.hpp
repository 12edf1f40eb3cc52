// The event loop of real clients.
#pragma once

#include <boost/asio/io_context.hpp>

#include "core/client/event_loop.hpp"

namespace net {

// It belongs to the thread that runs the io_context. Its timers stand still while the machine is suspended,
// but now() does not.
class EventLoop : public client::EventLoop {
 public:
  explicit EventLoop(boost::asio::io_context& io) : io_(io) {}

  base::Instant now() const override;
  std::chrono::nanoseconds wall_time() const override;
  std::uint64_t random_seed() override;
  void post(std::function<void()> callback) override;
  std::unique_ptr<client::Timer> make_timer() override;

 private:
  boost::asio::io_context& io_;
};

}  // namespace net
