// Forwards requests to the ForwardingServer of another server. Any message between servers may be lost, so it
// polls for the state of every open request. If a reply can no longer be expected, the request ends with
// LeadershipLost: its outcome is unknown, and the client retries with the same session and sequence number.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/host/calls/call.hpp"
#include "core/host/calls/routes.hpp"
#include "core/host/replicas/local_groups.hpp"
#include "core/wire/peer/relay.hpp"

namespace host {

class ForwardingClient {
 public:
  using Deliver = std::function<void(Call&, const ReplySource&, lock::Reply&&)>;

  ForwardingClient(const LocalGroups& groups, Ports ports, Deliver deliver)
      : groups_(groups), ports_(ports), deliver_(std::move(deliver)), run_(groups.config().raft.seed) {}

  // Sends the request to `leader`. Without one, it tries the group's other servers, which must exist, and
  // follows their redirects.
  void forward(CallPtr call, std::optional<NodeId> leader);
  void cancel(node::Ticket ticket);

  base::Status receive(NodeId from, std::uint64_t run, const wire::RelayedReply& message, base::Level level);
  base::Status receive(NodeId from, std::uint64_t run, const wire::RelayLost& message);
  void on_activity(NodeId peer) { routes_.on_activity(peer); }
  // The peer is not silent, but its replies wait behind bulk data.
  void on_backlog(NodeId peer);
  void on_disconnect(NodeId peer);

  void run(Instant now);
  Instant wake_at() const;

 private:
  struct Forwarded {
    CallPtr call;
    std::optional<std::uint32_t> redirects;  // It is nullopt if the local replica named the leader.
    NodeId server = {};
    std::uint64_t number = 0;
    std::uint64_t replies = 0;
  };
  // A server that has open requests.
  struct Peer {
    Instant last_received;
    Instant last_polled;
    std::uint64_t last_number = 0;
    std::map<std::uint64_t, node::Ticket> open = {};  // The key is the request's number.
    bool has_cancelled = false;                       // The server learns of that from the next poll.
  };

  void send(node::Ticket ticket, Forwarded& forwarded, NodeId to);
  void close(node::Ticket ticket);
  void unlink(const Forwarded& forwarded);
  node::Ticket find_ticket(NodeId server, std::uint64_t number) const;
  bool follow_redirect(node::Ticket ticket, Forwarded& forwarded, const lock::Reply& reply);
  void deliver(node::Ticket ticket, lock::Reply reply);
  void give_up(node::Ticket ticket);
  bool may_lead(const Forwarded& forwarded) const;
  void poll(NodeId to, const Peer& peer);

  const LocalGroups& groups_;
  Ports ports_;
  Deliver deliver_;
  std::uint64_t run_;  // It distinguishes this process's request numbers from those before a restart.
  std::uint64_t last_number_ = 0;
  std::map<node::Ticket, Forwarded> requests_;
  std::map<NodeId, Peer> peers_;
  Routes routes_{groups_.tuning().retry_server_after};
};

}  // namespace host
