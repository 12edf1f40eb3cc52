// Accepts connections on Unix sockets that are listening already.
#pragma once

#include <boost/asio/local/stream_protocol.hpp>
#include <functional>
#include <list>
#include <utility>

namespace net {

using LocalSockets = boost::asio::local::stream_protocol;

// Passes each connection to a listening socket to a callback.
class LocalListeners {
 public:
  using OnConnection = std::function<void(LocalSockets::socket)>;
  explicit LocalListeners(boost::asio::io_context& io) : io_(io) {}

  void add(int socket, const OnConnection& on_connection) {
    auto& listener = listeners_.emplace_back(io_);
    boost::system::error_code failed;
    listener.assign(LocalSockets(), socket, failed);
    if (!failed) accept(listener, on_connection);
  }
  void close() {
    boost::system::error_code ignored;
    for (auto& listener : listeners_) listener.close(ignored);
  }

 private:
  static void accept(LocalSockets::acceptor& listener, const OnConnection& on_connection) {
    listener.async_accept(
        [&listener, on_connection](const boost::system::error_code& error, LocalSockets::socket connection) {
          if (error) return;
          on_connection(std::move(connection));
          accept(listener, on_connection);
        });
  }

  boost::asio::io_context& io_;
  std::list<LocalSockets::acceptor> listeners_;
};

}  // namespace net
