// What all stages of a routed call share: the request, the retry budget, and the way to groups and client.
#pragma once

#include <optional>

#include "core/host/calls/call_table.hpp"

namespace host {

class RoutedCall {
 public:
  RoutedCall(const LocalGroups& groups, CallTable& calls, Call& call)
      : groups_(groups), calls_(calls), call_(call) {}

  // A stage may rewrite the request before it submits it.
  lock::Request& request() const { return call_.request; }
  const wire::ClientRequest& message() const { return call_; }
  const lock::Identity& by() const { return call_.by; }

  const LocalGroups& groups() const { return groups_; }
  GroupId owner_of(const std::string& name) const { return groups_.map().directory.at(name); }
  // Returns the first group if the session's group no longer exists or never did.
  GroupId owner_of(lock::SessionId session) const;
  bool is_removed(GroupId group) const;

  // The replies go to the call's handler.
  void submit(GroupId group, bool may_forward = true) {
    calls_.submit_child(call_, group, message(), may_forward);
  }
  void submit(GroupId group, wire::ClientRequest part) {
    calls_.submit_child(call_, group, std::move(part), true);
  }
  void cancel_requests() { calls_.cancel_requests(call_); }
  // These do auxiliary work, which continues when the call ends; `then` is dropped in that case.
  void side_request(GroupId group, lock::Request request, const lock::Identity& by, Then then);
  void move(lock::MoveNames move, GroupId from, Then then);

  // Counts a retry. If none is left, it ends the call with LeadershipLost and returns false.
  bool retry();
  std::uint32_t retries() const { return retries_; }
  void reset_retries() { retries_ = 0; }

  // Records which server replied, so that the client can be pointed to it.
  void set_source(const ReplySource& source) { source_ = source; }
  // Records whether the request may be queued in a group that has not replied to this call.
  void set_may_wait_elsewhere(bool may_wait) { may_wait_elsewhere_ = may_wait; }
  void reply(lock::Reply reply);

 private:
  std::optional<lock::Location> location_for(const lock::Reply& reply) const;

  const LocalGroups& groups_;
  CallTable& calls_;
  Call& call_;
  std::uint32_t retries_ = 0;
  bool may_wait_elsewhere_ = false;
  std::optional<ReplySource> source_;
};

}  // namespace host
