// Logs the connections that this server has closed, aggregated by reason.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <map>
#include <string>

#include "net/log/log.hpp"
#include "net/os/timer.hpp"

namespace net {

class RefusalLog {
 public:
  RefusalLog(boost::asio::io_context& io, const Log& log) : log_(log), timer_(io) {}

  // The first connection with a reason is logged at once. Further ones are logged as a count every 10 s.
  void add(const std::string& remote, const std::string& why);

 private:
  struct Repeated {
    std::uint64_t count = 0;
    std::string last;  // remote address of the last connection
  };

  void schedule_summary();
  void log_summary();

  const Log& log_;
  std::map<std::string, Repeated> reasons_;  // reasons seen in the last 10 s
  Timer timer_;
};

}  // namespace net
