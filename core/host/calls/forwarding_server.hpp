// Submits the requests that other servers forward to the local replicas, and sends back the replies. A
// request is submitted at most once, because its number must exceed all earlier numbers from its server.
#pragma once

#include <map>

#include "core/host/calls/call_table.hpp"

namespace host {

class ForwardingServer {
 public:
  ForwardingServer(const LocalGroups& groups, CallTable& calls, Ports ports)
      : groups_(groups), calls_(calls), ports_(ports) {}

  base::Status receive(NodeId from, std::uint64_t run, const wire::RelayedRequest& message,
                       base::Level level);
  base::Status receive(NodeId from, std::uint64_t run, const wire::RelayPoll& poll);
  // The peer is not silent, but its polls wait behind bulk data.
  void on_backlog(NodeId peer);

  void run(Instant now);
  Instant wake_at() const;

 private:
  struct Open {
    node::Ticket ticket;
    std::uint64_t replies = 0;
    std::uint64_t replies_at_last_poll = 0;
  };
  struct Peer {
    std::uint64_t run = 0;
    std::uint64_t last_number = 0;
    std::map<std::uint64_t, Open> open = {};  // The key is the request's number.
    Instant last_received = {};
  };

  Peer& note_message(NodeId from, std::uint64_t run);
  void cancel_all(Peer& peer);
  void reply(NodeId to, std::uint64_t number, lock::Reply reply);

  const LocalGroups& groups_;
  CallTable& calls_;
  Ports ports_;
  std::map<NodeId, Peer> peers_;
};

}  // namespace host
