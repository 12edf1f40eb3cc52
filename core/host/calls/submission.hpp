// A request on its way to a group, and the callbacks that receive its replies.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "core/node/step/types.hpp"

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

// A slot with what the host needs to deliver its replies. It is submitted once.
struct Submission : node::Slot {
  base::GroupId group;
  OnReply on_reply;
  node::Ticket ticket = {};  // The Dispatcher sets it.
};
using SubmissionPtr = std::shared_ptr<Submission>;

inline SubmissionPtr make_submission(base::GroupId group, wire::ClientRequest request,
                                     const lock::Identity& by, OnReply on_reply) {
  return std::make_shared<Submission>(Submission{{std::move(request), by}, group, std::move(on_reply)});
}

}  // namespace host
