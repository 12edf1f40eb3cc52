// Lets a server wait before it starts, while the service manager sees it as running.
#pragma once

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>

#include "net/server/service_manager.hpp"

namespace net {

class DelayedStart {
 public:
  void report_ready() { service_manager_.ready(); }
  // The service manager's watchdog is served meanwhile.
  void wait(std::chrono::seconds time) {
    const auto keeps_running = boost::asio::make_work_guard(io_);
    io_.restart();
    io_.run_for(time);
  }

 private:
  boost::asio::io_context io_{1};
  ServiceManager service_manager_{io_};
};

}  // namespace net
