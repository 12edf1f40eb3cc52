#include "core/host/routing/routed_call.hpp"

#include <algorithm>
#include <utility>

#include "core/host/routing/range_move.hpp"

namespace host {

RoutedCall::RoutedCall(const LocalGroups& groups, Dispatcher& dispatcher, CallTable& calls, Call& call)
    : groups_(groups), dispatcher_(dispatcher), calls_(calls), call_(call) {
  if (const auto* watch = lock::query_in<lock::Watch>(request())) legacy_position_ = watch->since.value_or(0);
}

GroupId RoutedCall::owner_of(lock::SessionId session) const {
  const GroupId owner = lock::owning_group_of(session);
  return groups_.knows(owner) ? owner : GroupId(0);
}

bool RoutedCall::is_removed(GroupId group) const {
  const auto* placement = groups_.first().machine().placement();
  return placement != nullptr && placement->is_gone(group);
}

void RoutedCall::side_request(GroupId group, lock::Request request, const lock::Identity& by, Then then) {
  dispatcher_.request(group, std::move(request), by, CallTable::while_open(call_, std::move(then)));
}

void RoutedCall::move(lock::MoveNames move, const std::set<GroupId>& from, Then then) {
  move_names(dispatcher_, std::move(move), from, MoveSources::follow_exports,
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
  if (call_.level == base::kLevelFirst) renumber_for_legacy_watch(reply);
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

// A client of 0.1.0 drops every reply whose position is below its own, even a Reset, and positions of
// different groups have no order. So it gets rising numbers that no group accepts as its own.
void RoutedCall::renumber_for_legacy_watch(lock::Reply& reply) {
  auto* changes = base::get_if<lock::Changes>(&reply);
  auto* reset = base::get_if<lock::Reset>(&reply);
  if (changes == nullptr && reset == nullptr) return;
  if (!groups_.has_several() && !lock::group_at(legacy_position_)) return;
  legacy_position_ = std::max(legacy_position_, lock::position_in(lock::kNoGroup, 0)) + 1;
  (changes != nullptr ? changes->through : reset->through) = legacy_position_;
}

}  // namespace host
