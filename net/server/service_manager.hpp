// What systemd, or whoever else has started this server as a service, is told of it (sd_notify(3)).
#pragma once

#include <boost/asio/io_context.hpp>
#include <string>
#include <string_view>

#include "core/base/time.hpp"
#include "net/os/timer.hpp"

namespace net {

class ServiceManager {
 public:
  // By NOTIFY_SOCKET and WATCHDOG_USEC. Without them nobody is told anything.
  explicit ServiceManager(boost::asio::io_context& io);

  // It serves; and from now on, as often as is wanted, that its event loop runs.
  void ready();
  void stopping();

 private:
  void feed_watchdog();
  void tell(std::string_view state);

  std::string socket_;
  base::Duration watchdog_;  // 0: there is none
  Timer timer_;
};

}  // namespace net
