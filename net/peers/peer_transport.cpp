#include "net/peers/peer_transport.hpp"

#include "core/base/lifeline.hpp"
#include "net/client/client_connection.hpp"
#include "net/os/timer.hpp"
#include "net/peers/acknowledgment_timeout.hpp"
#include "net/render/metric_rows.hpp"
#include "net/tls/protection.hpp"
#include "net/transport/caller.hpp"
#include "net/transport/connection.hpp"
#include "net/transport/dial.hpp"

namespace net {

namespace {

constexpr Dial::Timeouts kPeerDialTimeouts{.lookup = std::chrono::seconds(1),
                                           .address = std::chrono::seconds(1)};
constexpr base::Duration kPeerHandshakeTimeout = std::chrono::seconds(2);
// Followers send each other nothing, but must notice that one of them is gone.
constexpr int kSilentSecondsMax = 5;

class ProbeConnection : public peers::Transport::ClientConnection {
 public:
  ProbeConnection(boost::asio::io_context& io, Turn& turn, const Security& security,
                  const std::string& address, base::Duration timeout,
                  const peers::Transport::ClientHandlers& handlers)
      : connection_(std::make_shared<net::ClientConnection>(
            io, turn, security, timeout,
            net::ClientConnection::Handlers{
                .connected = lifeline_.guard(handlers.hello),
                .reply = lifeline_.guard(
                    [on_reply = handlers.reply](const wire::ServerReply& reply) { on_reply(reply.reply); }),
                .gone = lifeline_.guard([handlers](const net::ClientConnection::Failure& failure) {
                  if (failure.is_too_old && handlers.too_old) return handlers.too_old(failure.why);
                  if (handlers.closed) handlers.closed(failure.why);
                }),
            })) {
    connection_->open(address);
  }
  ~ProbeConnection() override { connection_->close(); }

  void send(const wire::ClientRequest& request) override { (void)connection_->send(request); }

 private:
  base::Lifeline lifeline_;
  std::shared_ptr<net::ClientConnection> connection_;
};

struct ProbeDial : peers::Transport::Handle {
  std::optional<Dial> dial;
};

}  // namespace

class PeerTransport::PeerConnection : public Transport::Connection {
 public:
  PeerConnection(PeerTransport& transport, Endpoint endpoint, bool is_plaintext, ConnectionHandlers handlers)
      : transport_(transport),
        endpoint_(std::move(endpoint)),
        is_plaintext_(is_plaintext),
        handlers_(std::move(handlers)),
        handshake_(transport.io_) {
    dial_.emplace(transport.io_, endpoint_, kPeerDialTimeouts, [this](base::Result<Socket> result) {
      dial_.reset();
      result ? start(std::move(result).value()) : report_end(Ended::by_network, result.error());
    });
  }
  ~PeerConnection() override {
    if (connection_) connection_->abandon();
  }

  void send(std::string_view frame) override {
    if (connection_->is_open()) acknowledgment_timeout_.update(socket_);
    connection_->send(frame);
  }
  std::size_t unsent() const override { return connection_ ? connection_->unsent() : 0; }
  void close(const std::string& why) override { connection_->close(why); }

 private:
  void start(Socket socket) {
    socket_ = socket.native_handle();
    acknowledgment_timeout_.update(socket_);
    set_no_delay(socket);
    set_keep_alive(socket, kSilentSecondsMax, 1);
    const auto protection = is_plaintext_ ? Protection(Plain{}) : towards(endpoint_, transport_.security_);
    // A peer sends nothing on a connection that it did not open, so the payload limit is 0.
    connection_ = std::make_shared<net::Connection>(std::move(socket), protection, transport_.turn_, 0);
    connection_->count_in(transport_.traffic_);
    connection_->send(handlers_.hello(base::holds_alternative<TlsClient>(protection)));
    handshake_.start(kPeerHandshakeTimeout, [this] { close("TLS handshake timed out"); });
    connection_->start({
        .frame = [this](const wire::Frame&) { close("unexpected frame on a send-only connection"); },
        .ready =
            [this] {
              handshake_.cancel();
              handlers_.ready(certificate_identity_of(connection_->stream()));
            },
        .closed = [this](net::Connection::Ended ended, const std::string& why) { on_closed(ended, why); },
    });
  }

  void on_closed(net::Connection::Ended ended, const std::string& why) {
    using enum net::Connection::Ended;
    if ((ended == no_tls || ended == unanswered) && transport_.security_.plain_too)
      return report_end(Ended::try_plaintext, why);
    report_end(ended == by_them || ended == unanswered ? Ended::by_network : Ended::refused, why);
  }

  // The callback destroys this object.
  void report_end(Ended ended, const std::string& why) { std::exchange(handlers_.closed, {})(ended, why); }

  PeerTransport& transport_;
  Endpoint endpoint_;
  bool is_plaintext_;
  ConnectionHandlers handlers_;
  std::optional<Dial> dial_;
  Timer handshake_;
  std::shared_ptr<net::Connection> connection_;
  int socket_ = -1;  // Valid while `connection_` is open.
  AcknowledgmentTimeout acknowledgment_timeout_;
};

void PeerTransport::log(Severity severity, const std::string& text) {
  if (severity == Severity::error) return log_.error(text);
  severity == Severity::event ? log_.event(text) : log_.detail(text);
}

base::Result<std::string> PeerTransport::parse_address(const std::string& address) const {
  const auto endpoint = parse_endpoint(address);
  if (!endpoint) return endpoint.failure();
  return to_string(endpoint.value());
}

std::unique_ptr<peers::Transport::Connection> PeerTransport::connect(const std::string& address,
                                                                     bool is_plaintext,
                                                                     ConnectionHandlers handlers) {
  return std::make_unique<PeerConnection>(*this, parse_endpoint(address).value(), is_plaintext,
                                          std::move(handlers));
}

std::unique_ptr<peers::Transport::ClientConnection> PeerTransport::connect_as_client(
    const std::string& address, bool is_plaintext, base::Duration timeout, ClientHandlers handlers) {
  return std::make_unique<ProbeConnection>(io_, turn_, is_plaintext ? Security{} : security_, address,
                                           timeout, handlers);
}

std::unique_ptr<peers::Transport::Handle> PeerTransport::probe_address(const std::string& address,
                                                                       base::Duration timeout,
                                                                       std::function<void(bool)> done) {
  auto probe = std::make_unique<ProbeDial>();
  probe->dial.emplace(
      io_, parse_endpoint(address).value(), Dial::Timeouts{timeout, timeout},
      [on_done = std::move(done)](const base::Result<Socket>& socket) { on_done(socket.ok()); });
  return probe;
}

std::vector<lock::Metric> PeerTransport::metrics(const peers::Peers::Counters& counters) const {
  return {
      gauge("lockd_peer_links_connected", "Established outgoing connections to other servers",
            counters.connected),
      gauge("lockd_peer_guests", "Servers that are connected to this server but are not members",
            counters.guests),
      gauge("lockd_peer_unsent_bytes", "Bytes queued for sending to other servers", counters.unsent),
      counter("lockd_peer_connects_total", "Outgoing connections established to other servers",
              counters.links.connects),
      counter("lockd_peer_connects_failed_total",
              "Outgoing connections to other servers that failed or were lost", counters.links.failures),
      counter("lockd_peer_frames_unsendable_total",
              "Messages dropped because the other server was not connected", counters.links.unsendable),
      counter("lockd_peer_frames_dropped_total", "Messages dropped because the other server read too slowly",
              counters.links.dropped),
      counter("lockd_peer_sent_frames_total", "Messages sent to other servers", traffic_.frames_out),
      counter("lockd_peer_sent_bytes_total", "Bytes sent to other servers", traffic_.bytes_out),
  };
}

}  // namespace net
