// All open calls of this server. receive() is a client's way in, and reply() the way out. In between,
// submit() gives a call to a replica or forwards it, and deliver() takes each reply to where it belongs.
//
// A reply always arrives later, never from within the function that submits its call.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/histogram.hpp"
#include "core/host/calls/forwarding_client.hpp"

namespace host {

// Returns the identity under which a server makes its own requests.
const lock::Identity& server_identity();

class CallTable final : private LocalGroups::Listener {
 public:
  using Calls = std::map<std::uint64_t, CallPtr>;  // The key is the client's call number.
  using MakeRouter = std::unique_ptr<CallHandler> (*)(const LocalGroups&, CallTable&, Call&);

  // A call gets a router only if this server knows of several groups, or if its request or a reply refers to
  // a group other than the first, because this server's copy of the map may lag.
  CallTable(LocalGroups& groups, Ports ports, MakeRouter make_router);

  // Closes the connection if the frame is malformed or has the number of an open call.
  void receive(ConnectionId connection, const wire::Frame& frame, const lock::Identity& by);
  // Sends a reply to the client, unless the call has ended. A final reply ends the call. So may an interim
  // one, because the port may close the connection during the send.
  void reply(Call& call, lock::Reply&& reply, std::optional<lock::Location> location = {});
  void on_disconnect(ConnectionId connection);

  // Submits a request under the identity of `parent`, whose handler gets the replies.
  void submit_child(Call& parent, GroupId group, wire::ClientRequest request, bool may_forward);
  void cancel_requests(Call& call);
  // Returns a callback that runs `then` only if the call is still open.
  static Then while_open(Call& call, Then then);

  // Makes a linearizable request on this server's own initiative.
  void request(GroupId group, lock::Request request, const lock::Identity& by, Then then);
  // Never forwards the call.
  node::Ticket submit_locally(CallPtr call);
  void cancel(node::Ticket ticket);

  void run();
  ForwardingClient& forwarding() { return forwarding_; }
  // Returns how many calls have needed a router. It stays 0 in a cluster of one group.
  std::uint64_t routed_calls() const { return routed_calls_; }

 private:
  base::Result<CallPtr> open(ConnectionId connection, const wire::Frame& frame, const lock::Identity& by);
  bool reserve_memory(Call& call, std::size_t payload_bytes);
  void ask_redis_port(Call& call, const lock::AskRedisPort& request);
  void probe_links(Call& call);
  CallHandler& attach_router(Call& call);

  node::Ticket submit(CallPtr call, bool may_forward);
  node::Ticket refuse_for_level(CallPtr call);

  void on_reply(GroupId group, node::Ticket ticket, lock::Reply&& reply) override;
  void send_messages(GroupId from, node::Delivery delivery) override;
  void on_erased(GroupId group) override;
  // Returns false if the call was cancelled.
  bool deliver_local(node::Ticket ticket, lock::Reply&& reply);
  void deliver(Call& call, const ReplySource& source, lock::Reply&& reply);
  void reply_with_metrics(Call& call, MetricRows first);

  node::Ticket next_ticket() { return last_ticket_ = last_ticket_.next(); }
  CallPtr& slot_of(node::Ticket ticket) { return slots_[ticket.value & (slots_.size() - 1)]; }
  node::Ticket occupy_slot(CallPtr call);
  // Returns null if the ticket has no slot.
  CallPtr free_slot(node::Ticket ticket);

  LocalGroups& groups_;
  Ports ports_;
  MakeRouter make_router_;
  ForwardingClient forwarding_;
  std::map<ConnectionId, Calls> clients_;
  node::Ticket last_ticket_;
  // The submitted calls that are not forwarded. A ticket is the index of its slot, modulo the size, which is
  // a power of two.
  std::vector<CallPtr> slots_ = std::vector<CallPtr>(64);
  std::size_t occupied_ = 0;
  std::vector<node::Ticket> unroutable_;  // These get NotLeader in the next run.
  std::vector<std::pair<std::weak_ptr<Call>, std::size_t>> large_writes_;  // with their memory
  base::Histogram latency_ns_;
  base::Histogram wait_ms_;
  std::uint64_t routed_calls_ = 0;
  std::vector<std::string> lossy_links_;  // by the last probe
};

}  // namespace host
