// Connects to the first address of a server that accepts (Happy Eyeballs, RFC 8305).
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/base/lifeline.hpp"
#include "core/base/result.hpp"
#include "core/base/time.hpp"
#include "net/dns/endpoint.hpp"
#include "net/dns/name_lookup.hpp"
#include "net/os/timer.hpp"
#include "net/transport/stream.hpp"

namespace net {

// Attempts overlap and alternate between IPv6 and IPv4. When one succeeds, the others are closed. While the
// name lookup is slow or fails, the name's previous addresses are tried.
class Dial {
 public:
  struct Timeouts {
    // How long to wait for a lookup without results. The lookup continues, and the next Dial uses its result.
    base::Duration lookup;
    // How long to wait for each address, from the start of its attempt.
    base::Duration address;
  };
  // The error is the reason for the log.
  using Done = std::function<void(base::Result<Socket>)>;

  // `done` is called once, never from the constructor, and may destroy this object.
  Dial(boost::asio::io_context& io, const Endpoint& endpoint, Timeouts timeouts, Done done);

 private:
  struct Attempt {
    Socket socket;
    Timer timer;
  };

  void start_timer(Timer& timer, base::Duration after, bool& is_over);
  // Returns the addresses that may be tried now.
  Addresses candidates() const;
  std::optional<boost::asio::ip::address> next_address() const;
  bool may_find_more() const;
  void advance();
  void attempt(const boost::asio::ip::address& address);
  void connect(std::size_t attempt, const Socket::endpoint_type& to);
  void failed(std::size_t attempt, const std::string& why);
  void succeeded(std::size_t attempt);
  void finish(base::Result<Socket> result);

  boost::asio::io_context& io_;
  Endpoint endpoint_;
  Timeouts timeouts_;
  Done done_;

  std::optional<boost::asio::ip::address> numeric_;
  std::shared_ptr<const NameLookup::Observer> lookup_;
  Timer grace_timer_, lookup_timer_, stagger_timer_;
  bool grace_is_over_ = false, lookup_is_over_ = false, stagger_is_over_ = true;

  Addresses tried_;
  std::map<std::size_t, Attempt> attempts_;  // by index in `tried_`
  std::string why_;                          // why the last attempt failed
  base::Lifeline lifeline_;
};

}  // namespace net
