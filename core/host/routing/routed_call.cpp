#include "core/host/routing/routed_call.hpp"

#include <utility>

#include "core/host/routing/range_move.hpp"

namespace host {

GroupId RoutedCall::owner_of(lock::SessionId session) const {
  const GroupId owner = lock::owning_group_of(session);
  return groups_.knows(owner) ? owner : GroupId(0);
}

bool RoutedCall::is_removed(GroupId group) const {
  const auto* placement = groups_.first().machine().placement();
  return placement != nullptr && placement->is_gone(group);
}

void RoutedCall::side_request(GroupId group, lock::Request request, const lock::Identity& by, Then then) {
  calls_.request(group, std::move(request), by, CallTable::while_open(call_, std::move(then)));
}

void RoutedCall::move(lock::MoveNames move, GroupId from, Then then) {
  move_names(calls_, std::move(move), from, MoveSources::follow_exports,
             CallTable::while_open(call_, std::move(then)));
}

bool RoutedCall::retry() {
  if (++retries_ <= groups_.tuning().routing_retries) return true;
  // The outcome is unknown: the request may be queued for a lock that is in transit.
  reply(lock::LeadershipLost{});
  return false;
}

void RoutedCall::reply(lock::Reply reply) {
  // SessionExpired means that this copy had no effect. But the other group may learn of the end of the
  // session only after it has granted the request, and a detached hold outlives the session.
  if (may_wait_elsewhere_ && base::holds_alternative<lock::SessionExpired>(reply))
    reply = lock::LeadershipLost{};
  auto location = location_for(reply);
  calls_.reply(call_, std::move(reply), std::move(location));
}

// The reply to a forwarded request names the server that produced it.
std::optional<lock::Location> RoutedCall::location_for(const lock::Reply& reply) const {
  const bool is_failure = base::holds_alternative<lock::NotLeader>(reply) ||
                          base::holds_alternative<lock::LeadershipLost>(reply) ||
                          base::holds_alternative<lock::SessionExpired>(reply) ||
                          base::holds_alternative<lock::Refused>(reply);
  if (!source_ || source_->server == groups_.self() || is_failure || !groups_.has_several())
    return std::nullopt;
  const auto name = lock::name_in(request());
  if (name.empty()) return std::nullopt;
  auto range = groups_.map().directory.range_at(name);
  auto address = groups_.address_of(source_->server);
  if (range.group != source_->group || address.empty()) return std::nullopt;
  return lock::Location{std::move(range.names), std::move(address), groups_.map().version};
}

}  // namespace host
