// Connects core/peers to the simulated network. A peer connection carries only the hello. Its frames travel
// as datagrams that belong to it, so that they can be lost, duplicated and reordered.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "core/peers/transport.hpp"
#include "sim/machine/network.hpp"

namespace sim {

class PeerTransport final : public peers::Transport {
 public:
  PeerTransport(Place place, Network& network, client::EventLoop& loop,
                std::size_t fragment_bytes = wire::kPayloadBytesMax)
      : place_(place), network_(network), loop_(loop), fragment_bytes_(fragment_bytes) {}

  // Returns what a server proves with its certificate. That is valid only for its current address, unless
  // the caller cannot prove its identity in another way.
  static peers::Caller caller(const Network& network, Place server, bool covers_former_addresses);

  // These return false if the connection is not one that this server has opened.
  bool on_segment(ConnectionNumber connection, const std::string& bytes);
  bool on_reset(ConnectionNumber connection);
  // Handles that are destroyed afterwards leave the network alone, which may not exist any more.
  void on_exit() { has_exited_ = true; }

  client::EventLoop& loop() override { return loop_; }
  void log(Severity, const std::string&) override {}
  bool has_certificate() const override { return true; }
  base::Result<std::string> parse_address(const std::string& address) const override { return address; }
  std::unique_ptr<Connection> connect(const std::string& address, bool is_plaintext,
                                      ConnectionHandlers handlers) override;
  std::unique_ptr<ClientConnection> connect_as_client(const std::string& address, bool is_plaintext,
                                                      Duration timeout, ClientHandlers handlers) override;
  std::unique_ptr<Handle> probe_address(const std::string& address, Duration timeout,
                                        std::function<void(bool)> done) override;

 private:
  class Socket;
  class PeerConnection;
  class ProbeConnection;

  Place place_;
  Network& network_;
  client::EventLoop& loop_;
  std::size_t fragment_bytes_;  // of the replies to a probe
  std::map<ConnectionNumber, Socket*> sockets_;
  bool has_exited_ = false;
};

// Decodes the hello that a server sends to a client. Returns nullopt for any other frame.
std::optional<wire::ServerHello> decode_hello_frame(const std::string& frame);

}  // namespace sim
