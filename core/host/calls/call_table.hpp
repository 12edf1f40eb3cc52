// The open calls of this server's clients. A call lasts from a client's request to the final reply, or until
// the connection ends.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "core/base/histogram.hpp"
#include "core/host/calls/dispatcher.hpp"

namespace host {

// Receives the groups' replies for one call and decides what the client gets.
class CallHandler {
 public:
  virtual ~CallHandler() = default;
  virtual void on_reply(const ReplySource& source, lock::Reply reply) = 0;
};

// The table keeps a call, and so its handler, alive while one of the call's callbacks runs.
// A direct call is its own submission. A routed one submits copies of its request.
struct Call : Submission, std::enable_shared_from_this<Call> {
  ConnectionId connection;
  base::Level level;                     // The replies are encoded at the level of the request.
  std::unique_ptr<CallHandler> handler;  // It is null while the call is direct.

  // Only the table uses these.
  bool is_open = true;
  bool is_query = false;  // It may be repeated after any reply.
  std::unique_ptr<Charge> memory;
  std::optional<Instant> timed_since;
  lock::UsuallyOne<node::Ticket> tickets;
};

class CallTable {
 public:
  using Calls = std::map<std::uint64_t, std::shared_ptr<Call>>;  // The key is the client's call number.
  using OnDirectReply = std::function<void(Call&, const ReplySource&, lock::Reply&&)>;

  // `on_direct_reply` receives the replies for calls that have no handler.
  CallTable(const LocalGroups& groups, Dispatcher& dispatcher, Ports ports, OnDirectReply on_direct_reply)
      : groups_(groups),
        dispatcher_(dispatcher),
        ports_(ports),
        on_direct_reply_(std::move(on_direct_reply)) {}

  // Decodes the frame into a new call. Fails if it is malformed or has the number of an open call.
  base::Result<std::shared_ptr<Call>> open(ConnectionId connection, const wire::Frame& frame,
                                           const lock::Identity& by);
  // Charges the call to its client for as long as it exists. If the client has no room, this replies with
  // Busy and returns false.
  bool reserve_memory(Call& call, std::size_t payload_bytes);
  void on_disconnect(ConnectionId connection);
  const Calls& calls_of(ConnectionId connection) const { return calls_.at(connection); }

  // These submit the call itself to the first group, or another request under the caller's identity. The
  // request is cancelled when the call ends.
  void submit(Call& call);
  void submit(Call& call, GroupId group, wire::ClientRequest request, bool may_forward);
  void cancel_requests(Call& call);
  // Returns a callback that runs `then` only if the call is still open.
  static Then while_open(Call& call, Then then);
  // Sends a reply to the client, unless the call has ended. A final reply ends the call. So may an interim
  // one, because the port may close the connection during the send.
  void reply(Call& call, lock::Reply&& reply, std::optional<lock::Location> location = {});

  lock::Metric latency() const;

 private:
  OnReply replies_to(Call& call);
  bool admit_large_write(Call& call, std::size_t bytes);

  const LocalGroups& groups_;
  Dispatcher& dispatcher_;
  Ports ports_;
  OnDirectReply on_direct_reply_;
  std::map<ConnectionId, Calls> calls_;
  std::vector<std::pair<std::weak_ptr<Call>, std::size_t>> large_writes_;  // with their memory
  base::Histogram latency_ns_;
};

}  // namespace host
