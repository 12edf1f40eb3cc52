// A client's connection to one server. It resolves the name, connects, exchanges hellos, then carries requests and replies.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/wire/codec.hpp"
#include "net/os/timer.hpp"
#include "net/tls/security.hpp"
#include "net/transport/connection.hpp"
#include "net/transport/dial.hpp"
#include "net/transport/turn.hpp"

namespace net {

class ClientConnection : public std::enable_shared_from_this<ClientConnection> {
 public:
  struct Failure {
    std::string why;
    // A program listens there, but it uses another protocol, or its TLS settings do not match this client's.
    bool is_incompatible = false;
    const char* advice = "";  // completes `why` for a user of lockctl
  };

  struct Handlers {
    // The hello of the server has arrived.
    std::function<void(const wire::ServerHello&)> connected;
    std::function<void(wire::ServerReply)> reply;
    // Called at most once, possibly instead of `connected`.
    std::function<void(const Failure&)> gone;
  };

  // `timeout` applies to each of the server's addresses, and then to its hello. `turn` must live until close().
  ClientConnection(boost::asio::io_context& io, Turn& turn, const Security& security, base::Duration timeout,
                   Handlers handlers);

  // Never calls a handler before it returns. With Security::plain_too, it falls back to plaintext if the server does not use TLS.
  void open(const std::string& endpoint);
  // Requires a connection. If the server is too old for the request, sends nothing and returns the server's feature level.
  std::optional<base::Level> send(const wire::ClientRequest& request);
  // No handler is called afterwards.
  void close();

 private:
  void dial();
  void enter();
  void connected(Socket socket);
  void await_hello();
  void on_closed(Connection::Ended ended, const std::string& why);
  void on_frame(const wire::Frame& frame);
  void gone(const Failure& failure);

  boost::asio::io_context& io_;
  Turn& turn_;
  Security security_;
  Endpoint endpoint_;
  base::Duration timeout_;
  Handlers handlers_;
  std::optional<Dial> dial_;
  Timer hello_timer_;
  std::shared_ptr<Connection> connection_;
  std::optional<wire::ServerHello> hello_;
  bool closed_ = false;
};

}  // namespace net
