// Logs the requests that this server has refused and the connections that it has closed, at a limited rate.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <map>
#include <string>

#include "net/log/log.hpp"
#include "net/os/timer.hpp"

namespace net {

// An account's first refusal with a reason is logged at once, and further ones as a count every 10 s. Each
// account has its own limit of reasons, so it cannot displace the lines about another.
class RefusalLog {
 public:
  RefusalLog(boost::asio::io_context& io, const Log& log) : log_(log), timer_(io) {}

  // `account` is empty for an anonymous client.
  void add_request(const std::string& account, const std::string& origin, const std::string& why);
  void add_connection(const std::string& account, const std::string& origin, const std::string& why);

 private:
  struct Repeated {
    std::uint64_t count = 0;
    std::string last;  // the line of the last one
  };
  using Reasons = std::map<std::string, Repeated>;

  void add(const std::string& account, const std::string& why, std::string line);
  void schedule_summary();
  void log_summary();

  const Log& log_;
  std::map<std::string, Reasons> accounts_;  // the reasons of the last 10 s
  Timer timer_;
};

}  // namespace net
