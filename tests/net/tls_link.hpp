// Two ends of one TLS connection on one event loop, for tests of whom each end trusts.
#pragma once

#include <boost/asio/io_context.hpp>
#include <memory>
#include <optional>
#include <string>

#include "net/transport/connection.hpp"

namespace testing_net {

// Runs the loop until `is_done` holds. Returns false after kPatience.
bool run_loop_until(boost::asio::io_context& io, const std::function<bool()>& is_done);

// Returns two connected sockets.
std::pair<net::Socket, net::Socket> socket_pair(boost::asio::io_context& io);

class TlsLink {
 public:
  struct End {
    std::shared_ptr<net::Connection> connection;
    bool is_ready = false;
    std::optional<net::Connection::Ended> ended;
    std::string why;
  };

  // Runs the loop until each end has completed or failed its handshake.
  TlsLink(boost::asio::io_context& io, const net::TlsClient& client, const net::TlsServer& server);
  ~TlsLink();
  TlsLink(const TlsLink&) = delete;
  TlsLink& operator=(const TlsLink&) = delete;

  bool is_open() const { return dialed.is_ready && accepted.is_ready && !dialed.ended && !accepted.ended; }
  // Runs the loop until both ends are closed.
  bool closes();

  End dialed, accepted;

 private:
  void start(End& end, net::Socket socket, const net::Protection& protection);

  boost::asio::io_context& io_;
  net::Turn turn_;
};

}  // namespace testing_net
