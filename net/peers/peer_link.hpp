// This server's outgoing connection to one peer: dialled again and again, for as long as the server lives.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/id.hpp"
#include "core/base/time.hpp"
#include "core/wire/peer/codec.hpp"
#include "net/dns/endpoint.hpp"
#include "net/log/log.hpp"
#include "net/os/timer.hpp"
#include "net/peers/peer_admission.hpp"
#include "net/peers/version_probe.hpp"
#include "net/tls/security.hpp"
#include "net/transport/connection.hpp"
#include "net/transport/dial.hpp"
#include "net/transport/turn.hpp"

namespace net {

class PeerLink {
 public:
  struct Config {
    base::NodeId peer;
    Endpoint endpoint;
    wire::PeerHello hello;  // opens every connection; its incarnation is shown to none but a proven server
    Security security = {};
    const PeerAdmission* admission = nullptr;  // outlives the link; null: no access rules apply
    // What the peer's program is, each time that it is connected to; nothing: that connection has ended.
    std::function<void(std::optional<node::Announcement>)> announced;
    // It is connected to there, and not at its own address.
    std::function<void(const std::string&)> found_elsewhere;
    std::size_t unsent_bytes_max = 8u << 20;
  };

  // Of all links together.
  struct Counters {
    Traffic traffic;
    std::uint64_t connects = 0;
    std::uint64_t failures = 0;    // of attempts, and ends of connections
    std::uint64_t unsendable = 0;  // messages while there was no connection
    std::uint64_t dropped = 0;     // messages because too much was waiting
  };

  // `counters` outlive it.
  PeerLink(boost::asio::io_context& io, Turn& turn, const Log& log, Config config, Counters& counters);
  ~PeerLink();

  // Dropped while there is no connection, or when too much is waiting on it: Raft sends again what matters.
  void send(std::string_view frame);
  // The peer is there, it has just called: don't wait for the next attempt.
  void retry_now();
  // It has called, and says that it is reached there. Where it isn't found at its own address it is looked for there,
  // too: a majority that has moved could tell nobody its new addresses otherwise.
  void look_at(const std::string& address);
  // From the next connection on.
  void prove_by(std::uint64_t incarnation) { config_.hello.incarnation = incarnation; }
  bool is_connected() const { return connection_ != nullptr; }
  // At its own address.
  bool is_at_home() const { return connection_ && ready_ && !is_elsewhere_; }
  std::size_t unsent() const { return connection_ ? connection_->unsent() : 0; }

 private:
  // How the operator sees it; said at every change.
  enum class Seen { not_yet, reachable, unreachable };

  void dial();
  const Endpoint& place() const { return is_elsewhere_ ? *elsewhere_ : config_.endpoint; }
  std::string hello(bool is_proven) const;
  void on_connected(Socket socket);
  void on_ready();
  bool is_admitted() const;
  void probe_version();
  void on_closed(Connection::Ended ended, const std::string& why);
  void tell_reachable();
  // `is_refusal`: an operator has to do something about it.
  void on_failed(const std::string& why, bool is_refusal = false);
  void wait_and_dial();

  boost::asio::io_context& io_;
  Turn& turn_;
  const Log& log_;
  Config config_;
  Counters& counters_;
  std::string name_;  // for the log

  std::optional<Dial> dial_;         // while it is being connected
  Timer timer_;  // of the wait before that, of a handshake, and of what is yet to be told
  bool waiting_ = false;
  bool is_plain_ = false;   // the peer has been found to speak no TLS: until that connection has ended
  bool ready_ = false;      // of the connection
  bool was_short_ = false;  // the last one: whether the next one lasts is seen before it is told
  base::Duration backoff_;
  std::optional<Endpoint> elsewhere_;
  bool is_elsewhere_ = false;  // the present attempt, or connection
  std::shared_ptr<Connection> connection_;
  std::optional<lock::Identity> certificate_;  // of the peer, once the connection is ready
  std::optional<VersionProbe> inquiry_;  // while there is a connection
  base::Instant connected_at_;
  Seen seen_ = Seen::not_yet;
  std::string why_;            // it is unreachable, as told last
  std::uint64_t dropped_ = 0;  // since the queue was full
};

}  // namespace net
