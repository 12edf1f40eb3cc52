// Sends a request to a group: to the replica on this server, or through the ForwardingClient to another
// server. Replies always arrive later, never from within the call that submits the request.
#pragma once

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
  node::Ticket submit(SubmissionPtr submission, bool may_forward);
  // Returns true if the request needs the leader of the first group, and that runs 0.1.0, which takes no
  // forwarded requests.
  bool cannot_forward(const lock::Request& request) const;
  // Never forwards the request.
  node::Ticket submit_locally(SubmissionPtr submission);
  // Makes a linearizable request on this server's own initiative.
  void request(GroupId group, lock::Request request, const lock::Identity& by, Then then);
  void cancel(node::Ticket ticket);

  // See LocalGroups::Listener.
  void on_reply(GroupId group, node::Ticket ticket, lock::Reply&& reply);
  void on_erased(GroupId group);

  void run();

 private:
  node::Ticket next_ticket() { return last_ticket_ = last_ticket_.next(); }
  SubmissionPtr& slot_of(node::Ticket ticket) { return slots_[ticket.value & (slots_.size() - 1)]; }
  node::Ticket occupy_slot(SubmissionPtr submission);
  // Returns null if the ticket has no slot.
  SubmissionPtr free_slot(node::Ticket ticket);
  bool is_too_new(const Submission& submission) const;
  node::Ticket refuse_for_level(SubmissionPtr submission);
  bool deliver(node::Ticket ticket, lock::Reply&& reply);

  LocalGroups& groups_;
  ForwardingClient& forwarding_;
  Wakeups& wakeups_;
  node::Ticket last_ticket_;
  // The requests that are not forwarded. A ticket is the index of its slot, modulo the size: a power of two.
  std::vector<SubmissionPtr> slots_ = std::vector<SubmissionPtr>(64);
  std::size_t occupied_ = 0;
  std::vector<node::Ticket> unroutable_;  // These get NotLeader in the next run.
};

}  // namespace host
