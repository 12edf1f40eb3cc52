// One lookup of a name on the event loop, without a thread: the hosts file, then DNS as resolv.conf(5) says.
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
// Of the family AF_INET or AF_INET6.
boost::asio::ip::address address_of(const sockaddr& from);

// How names are looked up; anything but the defaults is for tests.
struct ResolverSettings {
  std::string resolv_conf = "/etc/resolv.conf";
  std::uint16_t port = 53;
  // A name server that has not answered for so long isn't waited for alone: the next one is asked as well,
  // and after the last one all of them again, each time twice as patiently.
  std::chrono::milliseconds patience{500};
  // An answer stands for so long: whoever dials again at once needs no other.
  std::chrono::milliseconds fresh{1000};
};

class NameQuery {
 public:
  struct Handlers {
    // Addresses of one family, or all there are: each set as soon as it is there.
    std::function<void(const Addresses&)> found;
    // Exactly once, after the last `found`. `why` there was none, in words for the log.
    std::function<void(const std::string& why)> ended;
  };

  // Never calls back from within.
  NameQuery(boost::asio::io_context& io, const ResolverSettings& settings, const std::string& name,
            Handlers handlers);
  // At any time, also from within a handler: nothing is called back any more.
  ~NameQuery();
  NameQuery(const NameQuery&) = delete;
  NameQuery& operator=(const NameQuery&) = delete;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace net
