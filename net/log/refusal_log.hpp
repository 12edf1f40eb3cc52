// Connections that this server has ended: one line for many of a kind.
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

  // The first with this reason is told at once, further ones by their number every 10 s.
  void add(const std::string& remote, const std::string& why);

 private:
  struct Repeated {
    std::uint64_t count = 0;
    std::string last;  // its remote address
  };

  void tell_later();
  void tell();

  const Log& log_;
  std::map<std::string, Repeated> reasons_;  // of the last 10 s
  Timer timer_;
};

}  // namespace net
