// Connects core/peers to TCP and TLS.
#pragma once

#include <boost/asio/io_context.hpp>
#include <utility>
#include <vector>

#include "core/peers/peers.hpp"
#include "net/client/event_loop.hpp"
#include "net/log/log.hpp"
#include "net/tls/security.hpp"
#include "net/transport/traffic.hpp"
#include "net/transport/turn.hpp"

namespace net {

// It must outlive its handles.
class PeerTransport final : public peers::Transport {
 public:
  PeerTransport(boost::asio::io_context& io, Turn& turn, const Log& log, Security security)
      : io_(io), loop_(io), turn_(turn), log_(log), security_(std::move(security)) {}

  client::EventLoop& loop() override { return loop_; }
  void log(Severity severity, const std::string& text) override;
  bool has_certificate() const override { return security_.credentials != nullptr; }
  base::Result<std::string> parse_address(const std::string& address) const override;
  std::unique_ptr<Connection> connect(const std::string& address, bool is_plaintext,
                                      ConnectionHandlers handlers) override;
  std::unique_ptr<ClientConnection> connect_as_client(const std::string& address, bool is_plaintext,
                                                      base::Duration timeout,
                                                      ClientHandlers handlers) override;
  std::unique_ptr<Handle> probe_address(const std::string& address, base::Duration timeout,
                                        std::function<void(bool)> done) override;

  std::vector<lock::Metric> metrics(const peers::Peers::Counters& counters) const;

 private:
  class PeerConnection;

  boost::asio::io_context& io_;
  EventLoop loop_;
  Turn& turn_;
  const Log& log_;
  Security security_;
  Traffic traffic_;
};

}  // namespace net
