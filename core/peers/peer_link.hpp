// This server's outgoing connection to one peer: dialled again and again, for as long as the server lives.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/id.hpp"
#include "core/base/time.hpp"
#include "core/wire/peer/codec.hpp"
#include "core/peers/peer_admission.hpp"
#include "core/peers/version_probe.hpp"

namespace peers {

class PeerLink {
 public:
  struct Config {
    base::NodeId peer;
    std::string address;  // in canonical form
    wire::PeerHello hello;  // opens every connection; its incarnation is shown to none but a proven server
    const PeerAdmission* admission = nullptr;  // outlives the link; null: no access rules apply
    // What the peer's program is, each time that it is connected to; nothing: that connection has ended.
    std::function<void(std::optional<node::Announcement>)> announced;
    // It is connected to there, and not at its own address.
    std::function<void(const std::string&)> found_elsewhere;
    std::size_t unsent_bytes_max = 8u << 20;
  };

  // Of all links together.
  struct Counters {
    std::uint64_t connects = 0;
    std::uint64_t failures = 0;    // of attempts, and ends of connections
    std::uint64_t unsendable = 0;  // messages while there was no connection
    std::uint64_t dropped = 0;     // messages because too much was waiting
  };

  // `counters` outlive it.
  PeerLink(Transport& transport, Config config, Counters& counters);

  // Dropped while there is no connection, or when too much is waiting on it: Raft sends again what matters.
  void send(std::string_view frame);
  // The peer is there, it has just called: don't wait for the next attempt.
  void retry_now();
  // It has called, and says that it is reached there. Where it isn't found at its own address it is looked for there,
  // too: a majority that has moved could tell nobody its new addresses otherwise.
  void look_at(const std::string& address);
  // From the next connection on.
  void prove_by(std::uint64_t incarnation) { config_.hello.incarnation = incarnation; }
  bool is_too_old() const { return is_too_old_; }
  bool is_connected() const { return ready_; }
  // Returns whether it looks for the peer at this address.
  bool dials(const std::string& address) const {
    return address == config_.address || address == elsewhere_ || address == place_;
  }
  VersionProbe::Target target() const { return {config_.hello.cluster, config_.peer, place_, is_plain_}; }
  // At its own address.
  bool is_at_home() const { return ready_ && !is_elsewhere(); }
  std::size_t unsent() const { return connection_ ? connection_->unsent() : 0; }

 private:
  // How the operator sees it; said at every change.
  enum class Seen { not_yet, reachable, unreachable };

  void dial();
  bool is_elsewhere() const { return place_ != config_.address; }
  std::string hello(bool is_proven) const;
  void on_ready(std::optional<lock::Identity> certificate);
  bool is_admitted() const;
  void probe_version();
  void on_version(const base::Result<node::Announcement>& version);
  void on_closed(Transport::Ended ended, const std::string& why);
  void tell_reachable();
  // `is_refusal`: an operator has to do something about it.
  void on_failed(const std::string& why, bool is_refusal);
  void log(const std::string& text) { transport_.log(Transport::Severity::event, text); }
  void wait_and_dial();

  Transport& transport_;
  Config config_;
  Counters& counters_;
  std::string name_;  // for the log

  std::unique_ptr<client::Timer> timer_;  // for the next attempt, or for reporting a connection that lasts
  bool waiting_ = false;
  bool is_plain_ = false;   // the peer has been found to speak no TLS: until that connection has ended
  bool ready_ = false;      // of the connection
  bool was_short_ = false;  // the last one: whether the next one lasts is seen before it is told
  bool is_too_old_ = false;  // by the last version probe
  base::Duration backoff_;
  std::optional<std::string> elsewhere_;  // the latest address that look_at() was given
  std::string place_;                     // of the connection, or of the present or next attempt
  std::unique_ptr<Transport::Connection> connection_;  // also while connecting
  std::optional<lock::Identity> certificate_;  // of the peer, once the connection is ready
  std::optional<VersionProbe> inquiry_;  // while there is a connection
  base::Instant connected_at_;
  Seen seen_ = Seen::not_yet;
  std::string why_;            // it is unreachable, as told last
  std::uint64_t dropped_ = 0;  // since the queue was full
};

}  // namespace peers
