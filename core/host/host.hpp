// A server: its Raft groups, and the clients whose requests it takes to them. The one place where effects
// become calls on ports, and bytes become inputs. lockd and every simulated server run this code.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "core/host/calls/call_table.hpp"
#include "core/host/calls/forwarding_server.hpp"
#include "core/host/placement/driver.hpp"
#include "core/host/ports/ports.hpp"
#include "core/host/replicas/backlogs.hpp"
#include "core/host/replicas/readiness.hpp"
#include "core/host/replicas/reconciler.hpp"

namespace host {

class Host {
 public:
  // `recovered`: of the first group.
  Host(node::Config config, node::Recovered recovered, Ports ports, const Tuning& tuning = {});
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  // Another group that was found on the disk. Before anything else is told.
  void add(GroupId group, node::Recovered recovered) { groups_.add(group, std::move(recovered)); }

  // Describes this server and its cluster for a new connection.
  wire::ServerHello hello() const;
  // Frames arrive whole and with their checksum verified; what they contain may still be wrong. A peer's
  // frame that can't be decoded is an error for the caller to log and to close that connection with.
  base::Status peer_frame(NodeId from, const wire::Frame& frame);
  // Call this after each read from a peer's connection. `is_partial` means that a frame is incomplete.
  void peer_bytes(NodeId from, bool is_partial);
  // `by`: who has that connection.
  void client_frame(ConnectionId from, const wire::Frame& frame, const lock::Identity& by = {}) {
    calls_.receive(from, frame, by);
  }
  void client_gone(ConnectionId connection) { calls_.on_disconnect(connection); }
  // What a peer's program says of itself, on the connection that carries messages to it; nothing: that has
  // ended. Before what is sent on another connection.
  void peer_announced(NodeId peer, std::optional<node::Announcement> announcement);

  // Another member is reached there now and has proved which one it is; at the address that the
  // cluster knows nobody listens. Tells the leader. That may fail: call again while it is so.
  void member_moved(NodeId member, const std::string& address);

  // The wish that was made of Wakeups has come true.
  void run();

  void durable(raft::WriteId write) { groups_.durable(write); }
  // By how many bytes the store's files can still grow.
  void disk_room(std::uint64_t bytes) { groups_.set_disk_free(bytes); }

  // These take the results of startup::ListWatch.
  void set_list_findings(const node::ListFindings& findings) { groups_.set_list_findings(findings); }
  void set_outdated() { groups_.set_outdated(); }
  const node::Config& config() const { return groups_.config(); }
  bool is_connected(NodeId peer) const { return groups_.level_of(peer) != base::Level(); }

  // Of every group that it leads: to whoever is furthest. Nobody is answered; see Replica::status().
  void hand_over();

  // Of the first group.
  const node::Node& node() const { return groups_.first(); }
  const LocalGroups::Replicas& replicas() const { return groups_.replicas(); }
  // Null: it has none on this server.
  const Replica* replica(GroupId group) const { return groups_.find(group); }
  std::uint64_t routed_calls() const { return calls_.routed_calls(); }

 private:
  base::Status relay_frame(NodeId from, const wire::Frame& frame);
  void report_backlogs(Instant now);
  void on_backlog(NodeId peer);

  Ports ports_;
  LocalGroups groups_;
  Backlogs backlogs_;
  Reconciler reconciler_;
  Readiness readiness_;
  CallTable calls_;
  ForwardingServer forwarding_server_;
  PlacementDriver driver_;
};

}  // namespace host
