// Handles a call whose session is used outside its owning group: it registers the session there, renews it
// there, and converts leases between the groups' clocks.
#pragma once

#include <functional>
#include <set>
#include <vector>

#include "core/host/routing/routed_call.hpp"

namespace host {

class RemoteSessions {
 public:
  explicit RemoteSessions(RoutedCall& call) : call_(call) { find_owner(); }
  // Call it again if the map may have changed before the request is first submitted.
  void find_owner() { owner_ = call_.owner_of(session_in(call_.request())); }

  // Registers with `group` the caller's session and every session to which the request attaches a key, and
  // then submits the request there.
  void register_and_submit(GroupId group);
  // Sends the reply of `group` to the client, once the other groups on which it depends have replied.
  void reply(GroupId group, lock::Reply reply);

 private:
  void register_next(GroupId group);
  bool needs_conversion(GroupId group, const lock::Reply& reply) const;
  void convert_lease(GroupId group, lock::Reply reply);
  void read_clock(GroupId group, std::function<void(lock::LogTime)> then);
  void renew_in(const std::vector<GroupId>& groups);
  void on_renewed(const lock::Reply& reply);

  RoutedCall& call_;
  GroupId owner_;  // The client measures by its clock. The group may be removed during the call.
  std::vector<lock::SessionId> unregistered_;  // The last one is registered first.
  lock::KeptAlive renewal_;                    // It combines the groups' replies to a KeepAlive.
  std::set<GroupId> renewed_in_;
  std::size_t pending_renewals_ = 0;
};

}  // namespace host
