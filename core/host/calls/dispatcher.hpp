// Sends a request to a group: to the replica on this server, or through the ForwardingClient to another
// server. Replies always arrive later, never from within the call that submits the request.
#pragma once

#include <map>
#include <vector>

#include "core/host/calls/forwarding_client.hpp"

namespace host {

// Returns the identity under which a server makes its own requests.
const lock::Identity& server_identity();

class Dispatcher {
 public:
  Dispatcher(LocalGroups& groups, ForwardingClient& forwarding, Wakeups& wakeups)
      : groups_(groups), forwarding_(forwarding), wakeups_(wakeups) {}

  // If the local replica is a follower, a request that needs the leader is forwarded only if `may_forward`.
  // If there is no usable local replica, every request is forwarded. A request that the other server is too
  // old to decode is refused here.
  node::Ticket submit(Submission&& submission, bool may_forward);
  // Returns true if the request needs the leader of the first group, and that runs 0.1.0, which takes no
  // forwarded requests.
  bool cannot_forward(const lock::Request& request) const;
  // Never forwards the request.
  node::Ticket submit_locally(Submission&& submission);
  // Makes a linearizable request on this server's own initiative.
  void request(GroupId group, lock::Request request, const lock::Identity& by, Then then);
  void cancel(node::Ticket ticket);

  // See LocalGroups::Listener.
  void on_reply(GroupId group, node::Ticket ticket, lock::Reply&& reply);
  void on_erased(GroupId group);

  void run();

 private:
  struct Pending {
    GroupId group;
    OnReply on_reply;
  };

  node::Ticket next_ticket() { return last_ticket_ = last_ticket_.next(); }
  bool is_too_new(const Submission& submission) const;
  node::Ticket refuse_for_level(Submission&& submission);
  bool deliver(node::Ticket ticket, lock::Reply&& reply);

  LocalGroups& groups_;
  ForwardingClient& forwarding_;
  Wakeups& wakeups_;
  node::Ticket last_ticket_;
  std::map<node::Ticket, Pending> pending_;  // Forwarded requests are not in here.
  std::vector<node::Ticket> unroutable_;     // These get NotLeader in the next run.
};

}  // namespace host
