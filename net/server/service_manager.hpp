// Reports the server's state to systemd or another service manager (sd_notify(3)).
#pragma once

#include <boost/asio/io_context.hpp>
#include <string>
#include <string_view>

#include "core/base/time.hpp"
#include "net/os/timer.hpp"

namespace net {

class ServiceManager {
 public:
  // Reads NOTIFY_SOCKET and WATCHDOG_USEC. Without them it reports nothing.
  explicit ServiceManager(boost::asio::io_context& io);

  // Reports that the server is ready, and starts to feed the watchdog from the event loop.
  void ready();
  void stopping();

 private:
  void feed_watchdog();
  void notify(std::string_view state);

  std::string socket_;
  base::Duration watchdog_;  // 0 if there is no watchdog
  Timer timer_;
};

}  // namespace net
