// A request on its way to a group, and the callbacks that receive its replies.
#pragma once

#include <functional>

#include "core/api/identity.hpp"
#include "core/node/step/ticket.hpp"
#include "core/wire/codec.hpp"

namespace host {

struct ReplySource {
  node::Ticket ticket;
  base::GroupId group;
  base::NodeId server;  // This server, or the one to which the request was forwarded.
};

// Receives interim replies too. It may cancel any request, including its own.
using OnReply = std::function<void(const ReplySource&, lock::Reply&&)>;
// Receives only the final reply.
using Then = std::function<void(lock::Reply)>;

struct Submission {
  base::GroupId group;
  wire::ClientRequest request;
  lock::Identity by;
  OnReply on_reply;
};

}  // namespace host
