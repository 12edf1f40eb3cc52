// The port through which a server reaches its peers. net::PeerTransport implements it with TCP and TLS, and
// sim::PeerTransport with the simulated network.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/api/identity.hpp"
#include "core/base/result.hpp"
#include "core/client/event_loop.hpp"
#include "core/wire/codec.hpp"

namespace peers {

// No callback runs from within a call of the transport, or after its handle was destroyed. A callback may
// destroy its own handle.
class Transport {
 public:
  struct Handle {
    virtual ~Handle() = default;
  };

  // A send-only connection to a peer.
  struct Connection : Handle {
    virtual void send(std::string_view frame) = 0;
    // Returns the number of bytes that wait to be sent.
    virtual std::size_t unsent() const = 0;
    // `closed` is called afterwards.
    virtual void close(const std::string& why) = 0;
  };
  enum class Ended {
    by_network,     // or by the peer; also if the attempt to connect failed
    refused,        // by this side, for a reason that an operator must fix
    try_plaintext,  // The peer does not speak TLS, and this server is allowed to do without.
  };
  struct ConnectionHandlers {
    // Returns the first frame. `is_tls` means that only an authenticated server can read it.
    std::function<std::string(bool is_tls)> hello;
    // The certificate is nullopt without TLS.
    std::function<void(std::optional<lock::Identity> certificate)> ready;
    std::function<void(Ended, const std::string& why)> closed;
  };

  // A connection to a server as its client.
  struct ClientConnection : Handle {
    virtual void send(const wire::ClientRequest& request) = 0;
  };
  struct ClientHandlers {
    std::function<void(const wire::ServerHello&)> hello;
    std::function<void(const lock::Reply&)> reply;
    std::function<void(const std::string& why)> closed = {};  // may be empty
    // If this is set, it is called instead of `closed` for a server whose version is no longer supported.
    std::function<void(const std::string& why)> too_old = {};
  };

  enum class Severity { detail, event, error };

  virtual ~Transport() = default;
  virtual client::EventLoop& loop() = 0;
  virtual void log(Severity severity, const std::string& text) = 0;
  virtual bool has_certificate() const = 0;
  // Returns the canonical form of an address, which the other functions require.
  virtual base::Result<std::string> parse_address(const std::string& address) const = 0;
  virtual std::unique_ptr<Connection> connect(const std::string& address, bool is_plaintext,
                                              ConnectionHandlers handlers) = 0;
  virtual std::unique_ptr<ClientConnection> connect_as_client(const std::string& address, bool is_plaintext,
                                                              base::Duration timeout,
                                                              ClientHandlers handlers) = 0;
  // Reports whether any program accepts a connection at the address within the timeout.
  virtual std::unique_ptr<Handle> probe_address(const std::string& address, base::Duration timeout,
                                                std::function<void(bool is_occupied)> done) = 0;
};

// What the other end of an incoming connection has proved.
struct Caller {
  bool is_tls = false;
  std::optional<lock::Identity> certificate;
  // Checks that it may act as the cluster's server at this address.
  std::function<base::Status(const std::string& address)> check_server;
};

}  // namespace peers
