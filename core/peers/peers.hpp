// The way to the other servers. Messages are one-way: every server dials every other member of its cluster,
// and whoever calls without being one as far as is known here: a server may learn of a change later than
// others (Raft §6).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/host/ports/ports.hpp"
#include "core/peers/address_probe.hpp"
#include "core/peers/link_probe.hpp"
#include "core/peers/peer_link.hpp"

namespace peers {

class Peers final : public host::Peers {
 public:
  struct Self {
    base::ClusterId cluster;
    base::NodeId id;
    std::string address;          // where the others answer it, as far as they don't know better
  };
  struct Limits {
    // Of servers that are no members. One is forgotten when it no longer calls and nothing was sent to it for
    // so long. To a server that joins, all members are guests at first.
    std::size_t guests_max = 256;
    base::Duration guests_kept = std::chrono::seconds(5);
    base::Duration vacant_for = kVacantFor;
  };

  // What another server's program is, while it is connected to; see host::Host::peer_announced.
  using OnAnnounced = std::function<void(host::NodeId, std::optional<node::Announcement>)>;
  // See host::Host::member_moved.
  using OnMoved = std::function<void(host::NodeId, const std::string& address)>;

  struct Counters {
    PeerLink::Counters links;
    std::uint64_t connected = 0;
    std::uint64_t guests = 0;
    std::uint64_t unsent = 0;  // bytes
  };

  // `admission` outlives this object. Null means that no access rules apply to peers.
  Peers(Transport& transport, Self self, PeerAdmission* admission, Limits limits, OnAnnounced announced,
        OnMoved moved);

  void send(host::NodeId to, std::string frame) override;
  void members(const raft::Configuration& configuration) override;
  void probe_links(const OnProbed& done) override;

  // Decides whether the caller that sent this hello is a peer. An error must end its connection.
  base::Status admit(const wire::PeerHello& hello, const Caller& caller);
  // Repeats the part of that decision that changes with the access rules and the membership.
  base::Status check_admitted(host::NodeId peer, const std::optional<lock::Identity>& certificate) const;
  // The connection that it made has ended.
  void gone(host::NodeId peer);

  // Also dials the member at this address whenever it is not found at its own.
  void look_for(host::NodeId member, const std::string& address);
  // Returns whether this server looks for the peer at this address.
  bool dials(host::NodeId peer, const std::string& address) const;
  // Returns the addresses of the servers that were recently refused because this single server has never
  // added them to its cluster.
  std::vector<std::string> unknown_members() const;
  Counters counters() const;
  // Returns true if the peer's version is no longer supported. Its frames must then be dropped.
  bool is_too_old(host::NodeId peer) const;

 private:
  struct Way {
    std::string address;
    bool member = false;
    std::optional<std::string> calls_from;  // the address in its hello, while its connection is open
    bool has_proved = false;
    base::Instant used;  // of a guest: when something was last sent to it
    std::unique_ptr<PeerLink> link;
    std::unique_ptr<AddressProbe> former;  // where it was, while it is found elsewhere
  };

  base::Status check_hello(const wire::PeerHello& hello) const;
  bool is_reached(host::NodeId peer) const;
  base::Status check_not_copy(const wire::PeerHello& hello) const;
  base::Status check_known(const wire::PeerHello& hello);
  // `has_proved`: it is that member, wherever it calls from.
  base::Status called(host::NodeId peer, const std::string& address, bool has_proved);
  void lead_to(host::NodeId peer, Way& way, const std::string& address);
  void found_elsewhere(host::NodeId peer, const std::string& address);
  std::uint64_t proof() const;
  std::size_t guests() const;
  void sweep_later();
  void sweep();

  Transport& transport_;
  Self self_;
  PeerAdmission* admission_;
  Limits limits_;
  OnAnnounced announced_;
  OnMoved moved_;
  raft::Configuration configuration_;
  PeerLink::Counters counters_;
  std::map<host::NodeId, Way> ways_;
  std::map<std::string, base::Instant> unknown_members_;  // when each address is forgotten
  std::unique_ptr<client::Timer> sweeper_;
  bool sweeping_ = false;
  LinkProbe link_probe_{transport_};
};

}  // namespace peers
