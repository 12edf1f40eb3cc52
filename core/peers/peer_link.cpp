#include "core/peers/peer_link.hpp"

#include <algorithm>
#include <utility>

#include "core/wire/frame.hpp"

namespace peers {

namespace {

constexpr base::Duration kBackoffMin = std::chrono::milliseconds(50);
constexpr base::Duration kBackoffMax = std::chrono::milliseconds(1000);
// Only a connection that lasted so long speaks for trying at once again: one that is refused by its hello
// does not.
constexpr base::Duration kLasted = std::chrono::milliseconds(1000);

}  // namespace

PeerLink::PeerLink(Transport& transport, Config config, Counters& counters)
    : transport_(transport),
      config_(std::move(config)),
      counters_(counters),
      name_("server " + std::to_string(config_.peer.value) + " at " + config_.address),
      timer_(transport.loop().make_timer()),
      backoff_(kBackoffMin),
      place_(config_.address) {
  dial();
}

void PeerLink::send(std::string_view frame) {
  if (!is_admitted() || is_too_old_) {
    ++counters_.unsendable;
    return;
  }
  if (connection_->unsent() > config_.unsent_bytes_max) {
    ++counters_.dropped;
    if (dropped_++ == 0) log(name_ + " is too slow: dropping messages to it");
    return;
  }
  if (dropped_ > 0) {
    log(name_ + " has caught up: " + std::to_string(dropped_) + " messages to it were dropped");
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
  if (!ready_) return false;
  return !config_.admission || !certificate_ || config_.admission->check(config_.peer, *certificate_).ok();
}

// Behind the hello: whoever answers was there when this connection was made, or has come since and doesn't
// hear it.
void PeerLink::probe_version() {
  if (inquiry_ || !is_admitted()) return;
  inquiry_.emplace(transport_, target(),
                   [this](const base::Result<node::Announcement>& version) { on_version(version); });
}

// A server that is too old gets no messages, so the two never form a majority. It could not read them anyway.
void PeerLink::on_version(const base::Result<node::Announcement>& version) {
  const bool was_too_old = std::exchange(is_too_old_, !version);
  if (version) return config_.announced(version.value());
  if (!was_too_old) transport_.log(Transport::Severity::error, name_ + " is refused: " + version.error());
}

void PeerLink::look_at(const std::string& address) {
  auto endpoint = transport_.parse_address(address);
  if (!endpoint) return;
  if (endpoint.value() == config_.address) {
    const bool was_elsewhere = std::exchange(place_, config_.address) != config_.address;
    elsewhere_.reset();
    if (was_elsewhere && ready_) connection_->close("it is back at its member address");
    if (was_elsewhere && connection_ && !ready_) dial();
    return;
  }
  elsewhere_ = std::move(endpoint).value();
  if (waiting_ && is_elsewhere()) place_ = *elsewhere_;
}

void PeerLink::dial() {
  waiting_ = false;
  timer_->cancel();
  connection_ = transport_.connect(
      place_, is_plain_,
      {.hello = [this](bool is_tls) { return hello(is_tls); },
       .ready = [this](std::optional<lock::Identity> certificate) { on_ready(std::move(certificate)); },
       .closed = [this](Transport::Ended ended, const std::string& why) { on_closed(ended, why); }});
}

std::string PeerLink::hello(bool is_proven) const {
  auto hello = config_.hello;
  if (!is_proven) hello.incarnation = 0;
  return wire::encode_frame(wire::FrameType::peer_hello, wire::encode(hello));
}

void PeerLink::on_ready(std::optional<lock::Identity> certificate) {
  ready_ = true;
  connected_at_ = transport_.loop().now();
  ++counters_.connects;
  certificate_ = std::move(certificate);
  probe_version();
  if (!was_short_) return tell_reachable();
  timer_->start(kLasted, [this] { tell_reachable(); });
}

void PeerLink::tell_reachable() {
  if (is_elsewhere()) {
    const auto found = place_;
    // With certificates it has proved which one it is, and the cluster takes its address over.
    const auto advice = transport_.has_certificate()
                            ? ""
                            : "; to record that, run `lockctl members address " +
                                  std::to_string(config_.peer.value) + " " + found + "`";
    log(name_ + " was found at " + found + " instead" + advice);
    config_.found_elsewhere(found);
  } else if (seen_ != Seen::reachable) {
    log("connected to " + name_);
  }
  seen_ = Seen::reachable;
}

void PeerLink::on_closed(Transport::Ended ended, const std::string& why) {
  connection_.reset();
  inquiry_.reset();
  if (std::exchange(ready_, false)) {
    config_.announced(std::nullopt);
    was_short_ = transport_.loop().now() - connected_at_ < kLasted;
    if (!was_short_) backoff_ = kBackoffMin;
  }
  // It may speak TLS the next time: servers are started anew one by one.
  is_plain_ = ended == Transport::Ended::try_plaintext;
  is_plain_ ? dial() : on_failed(why, ended == Transport::Ended::refused);
}

void PeerLink::on_failed(const std::string& why, bool is_refusal) {
  const bool is_news = seen_ != Seen::unreachable || (is_refusal && why != why_);
  if (is_news) log(name_ + " is unreachable: " + why);
  seen_ = Seen::unreachable;
  if (is_news) why_ = why;
  ++counters_.failures;
  dropped_ = 0;
  wait_and_dial();
}

void PeerLink::wait_and_dial() {
  waiting_ = true;
  place_ = elsewhere_ && place_ != elsewhere_ ? *elsewhere_ : config_.address;
  timer_->start(backoff_, [this] { dial(); });
  backoff_ = std::min(backoff_ * 2, kBackoffMax);
}

}  // namespace peers
