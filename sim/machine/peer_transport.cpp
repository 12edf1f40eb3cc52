#include "sim/machine/peer_transport.hpp"

#include <utility>

#include "core/base/check.hpp"
#include "core/wire/frame.hpp"
#include "core/wire/peer/codec.hpp"

namespace sim {

namespace {

std::optional<wire::Frame> first_frame(wire::FrameReader& reader, const std::string& bytes) {
  reader.feed(bytes);
  auto frame = reader.next();
  return frame.ok() ? std::move(frame).value() : std::nullopt;
}

lock::Identity certificate_of(Place server) {
  return {.name = to_string(Address{server}), .is_server = true};
}

struct PendingProbe : peers::Transport::Handle {
  std::unique_ptr<client::Timer> timer;
};

}  // namespace

// An outgoing connection. Connecting takes no time, and fails if the address does not accept connections.
class PeerTransport::Socket {
 public:
  Socket(PeerTransport& transport, const std::string& address)
      : transport_(transport), network_(transport.network_), to_(address_in(address)) {
    // A server dials its own address if a former member had it. lockd then refuses its own hello.
    if (to_.place == transport.place_ || !network_.accepts(transport.place_, to_)) return;
    number_ = network_.connect(transport.place_, to_.place);
    transport.sockets_[number_] = this;
  }
  virtual ~Socket() { disconnect(); }
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  virtual void on_segment(const std::string& bytes) = 0;
  virtual void on_reset() { disconnect(); }

 protected:
  void write(std::string bytes) { network_.send(number_, transport_.place_, std::move(bytes)); }
  void disconnect() {
    if (transport_.sockets_.erase(number_) != 0 && !transport_.has_exited_)
      network_.close(number_, transport_.place_);
    number_ = 0;
  }

  PeerTransport& transport_;
  Network& network_;
  Address to_;
  ConnectionNumber number_ = 0;  // 0 if it is not connected
};

class PeerTransport::PeerConnection : public Transport::Connection, Socket {
 public:
  PeerConnection(PeerTransport& transport, const std::string& address, ConnectionHandlers handlers)
      : Socket(transport, address), handlers_(std::move(handlers)), timer_(transport.loop_.make_timer()) {
    timer_->start(Duration(0), [this] { number_ == 0 ? on_reset() : start(); });
  }

  void send(std::string_view frame) override {
    if (number_ == 0) return;
    network_.send_datagram(transport_.place_, to_.place, std::string(frame), sender_, number_);
  }
  std::size_t unsent() const override { return network_.unsent(transport_.place_, to_.place, number_); }
  void close(const std::string& why) override {
    disconnect();
    timer_->start(Duration(0), [this, why] { std::exchange(handlers_.closed, {})(Ended::refused, why); });
  }

 private:
  void start() {
    auto hello = handlers_.hello(true);
    const auto payload = std::string_view(hello).substr(wire::kHeaderBytes);
    sender_ = static_cast<std::uint32_t>(wire::decode_peer_hello(payload).value().from.value);
    write(std::move(hello));
    handlers_.ready(certificate_of(to_.place));
  }
  void on_segment(const std::string&) override { CHECK(false); }
  void on_reset() override {
    disconnect();
    std::exchange(handlers_.closed, {})(Ended::by_network, "connection lost");
  }

  ConnectionHandlers handlers_;
  std::unique_ptr<client::Timer> timer_;
  std::uint32_t sender_ = 0;  // for traces
};

class PeerTransport::ProbeConnection : public Transport::ClientConnection, Socket {
 public:
  ProbeConnection(PeerTransport& transport, const std::string& address, ClientHandlers handlers)
      : Socket(transport, address), handlers_(std::move(handlers)), timer_(transport.loop_.make_timer()) {
    write(wire::encode_frame(wire::FrameType::client_hello, {}));
    if (number_ == 0 && handlers_.closed) timer_->start(Duration(0), [this] { on_reset(); });
  }

  void send(const wire::ClientRequest& request) override {
    write(wire::encode_frame(wire::FrameType::request, wire::encode(request, level_), level_));
  }

 private:
  void on_reset() override {
    disconnect();
    if (const auto closed = std::exchange(handlers_.closed, {})) closed("connection lost");
  }
  // A damaged frame is ignored, and the probe times out.
  void on_segment(const std::string& bytes) override {
    const auto handlers = handlers_;  // A callback may destroy this object.
    if (const auto hello = decode_hello_frame(bytes)) {
      level_ = hello->newest;
      return handlers.hello(*hello);
    }
    wire::FrameReader reader(wire::kMessageBytesMax, base::kLevelNewest, transport_.fragment_bytes_);
    const auto frame = first_frame(reader, bytes);
    if (!frame) return;
    if (const auto reply = wire::decode_reply(frame->payload, frame->level)) handlers.reply(reply->reply);
  }

  ClientHandlers handlers_;
  std::unique_ptr<client::Timer> timer_;
  base::Level level_ = base::kLevelBaseline;  // of the server
};

peers::Caller PeerTransport::caller(const Network& network, Place server, bool covers_former_addresses) {
  const auto check = [now = network.now_at(server), covers_former_addresses](const std::string& text) {
    const auto address = address_in(text);
    const bool is_covered = covers_former_addresses ? address.place == now.place : address == now;
    return is_covered ? base::Status(base::Done{}) : base::Error{"its certificate is not valid for " + text};
  };
  return {true, certificate_of(server), check};
}

bool PeerTransport::on_segment(ConnectionNumber connection, const std::string& bytes) {
  const auto socket = sockets_.find(connection);
  if (socket == sockets_.end()) return false;
  socket->second->on_segment(bytes);
  return true;
}

bool PeerTransport::on_reset(ConnectionNumber connection) {
  const auto socket = sockets_.find(connection);
  if (socket == sockets_.end()) return false;
  socket->second->on_reset();
  return true;
}

std::unique_ptr<peers::Transport::Connection> PeerTransport::connect(const std::string& address, bool,
                                                                     ConnectionHandlers handlers) {
  return std::make_unique<PeerConnection>(*this, address, std::move(handlers));
}

std::unique_ptr<peers::Transport::ClientConnection> PeerTransport::connect_as_client(
    const std::string& address, bool, Duration, ClientHandlers handlers) {
  return std::make_unique<ProbeConnection>(*this, address, std::move(handlers));
}

std::unique_ptr<peers::Transport::Handle> PeerTransport::probe_address(const std::string& address, Duration,
                                                                       std::function<void(bool)> done) {
  auto probe = std::make_unique<PendingProbe>();
  probe->timer = loop_.make_timer();
  const bool is_occupied = network_.accepts(place_, address_in(address));
  probe->timer->start(Duration(0), [on_done = std::move(done), is_occupied] { on_done(is_occupied); });
  return probe;
}

std::optional<wire::ServerHello> decode_hello_frame(const std::string& frame) {
  wire::FrameReader reader;
  const auto read = first_frame(reader, frame);
  if (!read || read->type != wire::FrameType::server_hello) return std::nullopt;
  auto hello = wire::decode_server_hello(read->payload);
  return hello.ok() ? std::optional(std::move(hello).value()) : std::nullopt;
}

}  // namespace sim
