// One lookup of a name on the event loop, without a thread: the hosts file, then DNS as in resolv.conf(5).
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <sys/socket.h>
#include <vector>

namespace net {

using Addresses = std::vector<boost::asio::ip::address>;
// Requires the family AF_INET or AF_INET6.
boost::asio::ip::address address_of(const sockaddr& from);

// Only tests change these defaults.
struct ResolverSettings {
  std::string resolv_conf = "/etc/resolv.conf";
  std::uint16_t port = 53;
  // After this long without a reply the next name server is queried as well. After the last one all are
  // queried again, and the timeout doubles in each round.
  std::chrono::milliseconds timeout{500};
  // A result is cached for this long, so that an immediate redial needs no new lookup.
  std::chrono::milliseconds fresh{1000};
};

class NameQuery {
 public:
  struct Handlers {
    // Receives the addresses of one family, or all addresses, as soon as each set arrives.
    std::function<void(const Addresses&)> found;
    // Called exactly once, after the last `found`. If nothing was found, `why` is the reason for the log.
    std::function<void(const std::string& why)> ended;
  };

  // The constructor never calls a handler.
  NameQuery(boost::asio::io_context& io, const ResolverSettings& settings, const std::string& name,
            Handlers handlers);
  // Cancels all callbacks. It may run at any time, also from within a handler.
  ~NameQuery();
  NameQuery(const NameQuery&) = delete;
  NameQuery& operator=(const NameQuery&) = delete;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace net
