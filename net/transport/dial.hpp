// Connects to a server, whichever of its addresses answers first (RFC 8305).
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/base/result.hpp"
#include "core/base/time.hpp"
#include "net/dns/endpoint.hpp"
#include "net/dns/name_lookup.hpp"
#include "net/os/lifeline.hpp"
#include "net/os/timer.hpp"
#include "net/transport/stream.hpp"

namespace net {

// An address is tried while the former one still may answer, IPv6 and IPv4 in turn; the others are closed
// when one has answered. While a name's lookup is slow or fails, the addresses that it had last are tried.
class Dial {
 public:
  struct Patience {
    // With a lookup that finds nothing. It goes on, and the next Dial finds what it has found.
    base::Duration lookup;
    // With each address, from when it is tried.
    base::Duration address;
  };
  // The error says why nothing answers, for the log.
  using Done = std::function<void(base::Result<Socket>)>;

  // `done` is called once, never from within, and may destroy this object.
  Dial(boost::asio::io_context& io, const Endpoint& endpoint, Patience patience, Done done);

 private:
  struct Attempt {
    Socket socket;
    Timer timer;
  };

  void start_timer(Timer& timer, base::Duration after, bool& is_over);
  // What may be tried by now.
  Addresses candidates() const;
  std::optional<boost::asio::ip::address> next_address() const;
  bool may_find_more() const;
  void go_on();
  void attempt(const boost::asio::ip::address& address);
  void connect(std::size_t attempt, const Socket::endpoint_type& to);
  void failed(std::size_t attempt, const std::string& why);
  void succeeded(std::size_t attempt);
  void finish(base::Result<Socket> result);

  boost::asio::io_context& io_;
  Endpoint endpoint_;
  Patience patience_;
  Done done_;

  std::optional<boost::asio::ip::address> numeric_;
  std::shared_ptr<const NameLookup::News> lookup_;
  Timer grace_timer_, lookup_timer_, stagger_timer_;
  bool grace_is_over_ = false, lookup_is_over_ = false, stagger_is_over_ = true;

  Addresses tried_;
  std::map<std::size_t, Attempt> attempts_;  // by their place in tried_
  std::string why_;                          // the last one failed
  Lifeline lifeline_;
};

}  // namespace net
