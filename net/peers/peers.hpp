// The way to the other servers. Messages are one-way: every server dials every other member of its cluster,
// and whoever calls without being one as far as is known here: a server may learn of a change later than
// others (Raft §6).
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/host/ports/ports.hpp"
#include "net/os/timer.hpp"
#include "net/peers/address_probe.hpp"
#include "net/peers/peer_link.hpp"

namespace net {

class Peers final : public host::Peers {
 public:
  struct Self {
    base::ClusterId cluster;
    base::NodeId id;
    std::string address;  // where the others answer it, as far as they don't know better
  };
  struct Limits {
    // Of servers that are no members. One is forgotten when it no longer calls and nothing was sent to it for
    // so long. To a server that joins, all members are guests at first.
    std::size_t guests_max = 256;
    base::Duration guests_kept = std::chrono::seconds(5);
    base::Duration vacant_for = peers::kVacantFor;
  };

  // What another server's program is, while it is connected to; see host::Host::peer_announced.
  using OnAnnounced = std::function<void(host::NodeId, std::optional<node::Announcement>)>;
  // See host::Host::member_moved.
  using OnMoved = std::function<void(host::NodeId, const std::string& address)>;

  Peers(boost::asio::io_context& io, Turn& turn, const Log& log, Self self, Security security,
        const PeerAdmission* admission, Limits limits, OnAnnounced announced, OnMoved moved);

  void send(host::NodeId to, std::string frame) override;
  void members(const raft::Configuration& configuration) override;

  // As the configuration has it; nothing: it is no member.
  std::optional<raft::Member> member(host::NodeId peer) const;
  bool is_reached(host::NodeId peer) const;
  // Another server has just said hello, and says where it is reached. An error: it isn't to be listened to.
  // `has_proved`: it is that member, wherever it calls from.
  base::Status called(host::NodeId peer, const std::string& address, bool has_proved);
  // The connection that it made has ended.
  void gone(host::NodeId peer);

  std::vector<lock::Metric> metrics() const;

 private:
  struct Way {
    std::string address;
    bool member = false;
    bool calls = false;  // its connection to this server is open
    bool has_proved = false;
    base::Instant used;  // of a guest: when something was last sent to it
    std::unique_ptr<PeerLink> link;
    std::unique_ptr<AddressProbe> former;  // where it was, while it is found elsewhere
  };

  void lead_to(host::NodeId peer, Way& way, const std::string& address);
  void found_elsewhere(host::NodeId peer, const std::string& address);
  std::uint64_t proof() const;
  std::size_t guests() const;
  void sweep_later();
  void sweep();

  boost::asio::io_context& io_;
  Turn& turn_;
  const Log& log_;
  Self self_;
  Security security_;
  const PeerAdmission* admission_;  // see PeerLink::Config
  Limits limits_;
  OnAnnounced announced_;
  OnMoved moved_;
  raft::Configuration configuration_;
  PeerLink::Counters counters_;
  std::map<host::NodeId, Way> ways_;
  Timer sweeper_;
  bool sweeping_ = false;
};

}  // namespace net
