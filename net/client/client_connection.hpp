// One connection of a client to one server: resolves, connects, greets, then carries requests and replies.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/wire/codec.hpp"
#include "net/os/timer.hpp"
#include "net/tls/security.hpp"
#include "net/transport/channel.hpp"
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
    bool is_certificate_refused = false;
    bool is_unreachable = false;  // no address accepted the connection
    bool is_too_old = false;      // the server's version is no longer supported
  };

  struct Handlers {
    // The server has greeted back, and said what it knows.
    std::function<void(const wire::ServerHello&)> connected;
    std::function<void(wire::ServerReply)> reply;
    // At most once, also instead of `connected`: what is wrong with the endpoint, the network, or the bytes
    // that came.
    std::function<void(const Failure&)> gone;
  };

  // `patience` with each of the server's addresses, and then with its hello. `turn` outlives it until
  // close().
  ClientConnection(boost::asio::io_context& io, Turn& turn, const Security& security, base::Duration patience,
                   Handlers handlers);

  // Never calls back from within. Security::plain_too: plainly where that server speaks no TLS.
  // `first_read` follows the hello at once, encoded at `level`. See client::Connect.
  void open(const std::string& endpoint, const std::optional<wire::ClientRequest>& first_read = {},
            base::Level level = base::kLevelFirst);
  // Only once connected. A server that knows nothing of such a request isn't asked: answers what it knows
  // then.
  std::optional<base::Level> send(const wire::ClientRequest& request);
  // Nothing is called back any more.
  void close();
  // Returns true if replies from this process's own server have arrived, but have not had their turn.
  bool awaits_turn() const { return channel_ && channel_->has_input(); }
  // Returns how long the server's hello has taken.
  base::Duration round_trip() const { return round_trip_; }

 private:
  void dial();
  void enter();
  void connected(Socket socket);
  void send_first_read();
  void await_hello();
  void on_closed(Connection::Ended ended, const std::string& why);
  void on_frame(const wire::Frame& frame);
  void gone(const Failure& failure);

  boost::asio::io_context& io_;
  Turn& turn_;
  Security security_;
  Endpoint endpoint_;
  std::string first_read_;  // its frame, or empty
  base::Duration patience_;
  std::optional<base::Instant> hello_awaited_since_;
  base::Duration round_trip_{0};
  Handlers handlers_;
  std::optional<Dial> dial_;
  Timer hello_timer_;
  std::shared_ptr<Connection> connection_;
  std::shared_ptr<Channel> channel_;  // in place of the connection, within the server's process
  std::optional<wire::ServerHello> hello_;
  bool closed_ = false;
};

}  // namespace net
