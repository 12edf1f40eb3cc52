#include "net/peers/peer_link.hpp"

#include <algorithm>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <utility>

#include "net/os/clock.hpp"
#include "net/tls/protection.hpp"
#include "net/transport/caller.hpp"

namespace net {

namespace {

constexpr base::Duration kBackoffMin = std::chrono::milliseconds(50);
constexpr base::Duration kBackoffMax = std::chrono::milliseconds(1000);
constexpr Dial::Timeouts kPatience{.lookup = std::chrono::milliseconds(1000),
                                   .address = std::chrono::milliseconds(1000)};
// Only a connection that lasted so long speaks for trying at once again: one that is refused by its hello
// does not.
constexpr base::Duration kLasted = std::chrono::milliseconds(1000);
// The other end is there, and has nothing else to do than to answer.
constexpr base::Duration kHandshakeMax = std::chrono::milliseconds(2000);
// A partition must not leave messages in a kernel that waits ever longer before it sends them again.
constexpr unsigned kUnacknowledgedMsMax = 2000;
constexpr int kSilentSecondsMax = 5;
// A peer says nothing on a connection that it did not open.
constexpr std::size_t kAnswerBytesMax = 0;

using UserTimeout = boost::asio::detail::socket_option::integer<IPPROTO_TCP, TCP_USER_TIMEOUT>;

}  // namespace

PeerLink::PeerLink(boost::asio::io_context& io, Turn& turn, const Log& log, Config config, Counters& counters)
    : io_(io),
      turn_(turn),
      log_(log),
      config_(std::move(config)),
      counters_(counters),
      name_("server " + std::to_string(config_.peer.value) + " at " + to_string(config_.endpoint)),
      timer_(io),
      backoff_(kBackoffMin) {
  dial();
}

PeerLink::~PeerLink() {
  if (connection_) connection_->abandon();
}

void PeerLink::send(std::string_view frame) {
  if (!is_admitted()) {
    ++counters_.unsendable;
    return;
  }
  if (connection_->unsent() > config_.unsent_bytes_max) {
    ++counters_.dropped;
    if (dropped_++ == 0) log_.event(name_ + " is too slow: dropping messages to it");
    return;
  }
  if (dropped_ > 0) {
    log_.event(name_ + " has caught up: " + std::to_string(dropped_) + " messages to it were dropped");
    dropped_ = 0;
  }
  connection_->send(frame);
}

void PeerLink::retry_now() {
  if (waiting_) dial();
  probe_version();
}

// A listener with a client's certificate is sent only the hello, until it has called and been admitted.
bool PeerLink::is_admitted() const {
  if (!connection_ || !ready_) return false;
  return !config_.admission || !certificate_ || config_.admission->check(config_.peer, *certificate_).ok();
}

// Behind the hello: whoever answers was there when this connection was made, or has come since and doesn't
// hear it.
void PeerLink::probe_version() {
  if (inquiry_ || !is_admitted()) return;
  inquiry_.emplace(io_, turn_, is_plain_ ? Security{} : config_.security,
                   VersionProbe::Target{config_.hello.cluster, config_.peer, to_string(place())},
                   config_.announced);
}

void PeerLink::look_at(const std::string& address) {
  auto endpoint = parse_endpoint(address);
  if (!endpoint) return;
  if (endpoint.value() == config_.endpoint) {
    const bool was_elsewhere = std::exchange(is_elsewhere_, false);
    elsewhere_.reset();
    if (was_elsewhere && connection_) connection_->close("it is back at its member address");
    return;
  }
  if (is_elsewhere_) return;
  elsewhere_ = std::move(endpoint).value();
}

void PeerLink::dial() {
  waiting_ = false;
  timer_.cancel();
  dial_.emplace(io_, place(), kPatience, [this](base::Result<Socket> result) {
    dial_.reset();
    result ? on_connected(std::move(result).value()) : on_failed(result.error());
  });
}

std::string PeerLink::hello(bool is_proven) const {
  auto hello = config_.hello;
  if (!is_proven) hello.incarnation = 0;
  return wire::encode_frame(wire::FrameType::peer_hello, wire::encode(hello));
}

void PeerLink::on_connected(Socket socket) {
  boost::system::error_code ignored;
  set_no_delay(socket);
  socket.set_option(UserTimeout(kUnacknowledgedMsMax), ignored);
  // Followers say nothing to each other for long, and have to notice that one is gone all the same.
  set_keep_alive(socket, kSilentSecondsMax, 1);
  ready_ = false;
  const auto protection = is_plain_ ? Protection(Plain{}) : towards(place(), config_.security);
  connection_ = std::make_shared<Connection>(std::move(socket), protection, turn_, kAnswerBytesMax);
  connection_->count_in(counters_.traffic);
  connection_->send(hello(base::holds_alternative<TlsClient>(protection)));
  timer_.start(kHandshakeMax, [this] {
    if (connection_) connection_->close("TLS handshake timed out");
  });
  connection_->start({
      .frame =
          [this](const wire::Frame&) { connection_->close("unexpected frame on a send-only connection"); },
      .ready = [this] { on_ready(); },
      .closed = [this](Connection::Ended ended, const std::string& why) { on_closed(ended, why); },
  });
}

void PeerLink::on_ready() {
  ready_ = true;
  connected_at_ = now();
  ++counters_.connects;
  timer_.cancel();
  certificate_ = certificate_identity_of(connection_->stream());
  probe_version();
  if (!was_short_) return tell_reachable();
  timer_.start(kLasted, [this] {
    if (connection_) tell_reachable();
  });
}

void PeerLink::tell_reachable() {
  if (is_elsewhere_) {
    const auto found = to_string(place());
    // With certificates it has proved which one it is, and the cluster takes its address over.
    const auto advice = config_.security.credentials
                            ? ""
                            : "; to record that, run `lockctl members address " +
                                  std::to_string(config_.peer.value) + " " + found + "`";
    log_.event(name_ + " was found at " + found + " instead" + advice);
    config_.found_elsewhere(found);
  } else if (seen_ != Seen::reachable) {
    log_.event("connected to " + name_);
  }
  seen_ = Seen::reachable;
}

void PeerLink::on_closed(Connection::Ended ended, const std::string& why) {
  connection_.reset();
  inquiry_.reset();
  if (ready_) {
    config_.announced(std::nullopt);
    was_short_ = now() - connected_at_ < kLasted;
    if (!was_short_) backoff_ = kBackoffMin;
  }
  // It may speak TLS the next time: servers are started anew one by one.
  is_plain_ = ended == Connection::Ended::no_tls && config_.security.plain_too;
  is_plain_ ? dial() : on_failed(why, ended != Connection::Ended::by_them);
}

void PeerLink::on_failed(const std::string& why, bool is_refusal) {
  const bool is_news = seen_ != Seen::unreachable || (is_refusal && why != why_);
  if (is_news) log_.event(name_ + " is unreachable: " + why);
  seen_ = Seen::unreachable;
  if (is_news) why_ = why;
  ++counters_.failures;
  dropped_ = 0;
  wait_and_dial();
}

void PeerLink::wait_and_dial() {
  waiting_ = true;
  is_elsewhere_ = elsewhere_ && !is_elsewhere_;
  timer_.start(backoff_, [this] { dial(); });
  backoff_ = std::min(backoff_ * 2, kBackoffMax);
}

}  // namespace net
