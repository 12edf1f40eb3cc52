// One request in this server, from its arrival to its last reply.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "core/host/ports/ports.hpp"
#include "core/node/step/types.hpp"
#include "core/state/types/hold.hpp"

namespace host {

struct ReplySource {
  node::Ticket ticket;
  base::GroupId group;
  base::NodeId server;  // This server, or the one to which the request was forwarded.
};

// Receives interim replies too. It may cancel any call, including its own.
using OnReply = std::function<void(const ReplySource&, lock::Reply&&)>;
// Receives only the final reply.
using Then = std::function<void(lock::Reply)>;

// Receives the replies for a routed call and decides what its client gets.
class CallHandler {
 public:
  virtual ~CallHandler() = default;
  // Submits the first child calls. A handler that takes over a direct call begins with on_reply() instead.
  virtual void start() = 0;
  virtual void on_reply(const ReplySource& source, lock::Reply reply) = 0;
};

// The replies of a call go to exactly one place:
//
// * `on_reply`, if a server has made it, for itself or for another that has forwarded it;
// * the handler of `parent`, if it is one part or attempt of a routed call;
// * otherwise its client. Such a call is direct and submits itself, until it gets a handler.
//
// A call is submitted at most once. Its children are cancelled when it ends, so `parent` is always valid when
// a reply arrives.
struct Call : node::Slot, std::enable_shared_from_this<Call> {
  base::GroupId group;
  OnReply on_reply;
  Call* parent = nullptr;

  // Only the call of a client has the rest.
  ConnectionId connection;
  base::Level level;  // The replies are encoded at the level of the request.
  bool is_open = true;
  bool is_query = false;  // It may be repeated after any reply.
  std::unique_ptr<CallHandler> handler;
  lock::UsuallyOne<node::Ticket> tickets;  // Those that await a reply: its own, or those of its children.
  std::unique_ptr<Charge> memory;
  Instant arrived = {};
  bool is_timed = false;  // It has not waited for a lock or a change.
};
using CallPtr = std::shared_ptr<Call>;

inline CallPtr make_call(base::GroupId group, wire::ClientRequest request, const lock::Identity& by,
                         OnReply on_reply = {}) {
  auto call = std::make_shared<Call>();
  static_cast<wire::ClientRequest&>(*call) = std::move(request);
  call->by = by;
  call->group = group;
  call->on_reply = std::move(on_reply);
  return call;
}

}  // namespace host
