#include "core/host/routing/router.hpp"

#include <algorithm>
#include <utility>

#include "core/api/split_points.hpp"
#include "core/host/routing/legacy_clients.hpp"
#include "core/host/routing/range_move.hpp"

namespace host {
namespace {

constexpr lock::Millis kKeysMovingRetry{20};

// A snapshot's header holds each range about twice. Below level 3 the header must fit one frame, because a
// server of 0.2.0 may have to send it.
std::uint64_t directory_bytes_max(const LocalGroups& groups) {
  const auto bytes = groups.tuning().directory_bytes;
  return groups.first().machine().level() >= base::kLevelThird ? bytes
                                                               : std::min<std::uint64_t>(bytes, 3u << 20);
}

// A watch's positions may be in groups that this server does not know yet.
bool has_unknown_position(const LocalGroups& groups, const lock::Request& request) {
  const auto* watch = watch_in(request);
  return watch != nullptr && std::ranges::any_of(watch->positions, [&](const auto& position) {
           return !groups.knows(position.first) || lock::group_at(position.second) != position.first;
         });
}

}  // namespace

void Router::start() {
  if (!has_session_of_unknown_group(call_.groups(), call_.request())) return route();
  // After any linearizable query, this server's map is at least as new as it was when the query began.
  call_.side_request(
      GroupId(0), lock::Query(lock::GetSettings{}), server_identity(), [this](const lock::Reply& reply) {
        base::holds_alternative<lock::Settings>(reply) ? route() : call_.reply(lock::NotLeader{});
      });
}

void Router::route() {
  auto& request = call_.request();
  if (is_group_operation(request)) return run_group_operation();
  const bool cannot_resume = has_unknown_position(call_.groups(), request);
  if (cannot_resume) drop_watch_position(request);
  if (!call_.groups().has_several()) return call_.submit(GroupId(0), call_.message().pass_on);
  if (spans_groups(request)) {
    scatter_gather_.emplace(call_);
    return cannot_resume ? scatter_gather_->restart() : scatter_gather_->start();
  }
  if (lacks_lock_name(request)) return submit_with_lock_name(call_);
  call_.submit(choose_group());
}

GroupId Router::choose_group() const {
  const auto& request = call_.request();
  if (const auto name = lock::name_in(request); !name.empty()) return call_.owner_of(name);
  if (const auto* backup = base::get_if<lock::GetBackup>(base::get_if<lock::Query>(&request)))
    return backup->group;
  // A child session opens in its parent's group, unless it lists all its ancestors.
  const auto* open = base::get_if<lock::OpenSession>(base::get_if<lock::Command>(&request));
  if (open != nullptr && !open->near.empty() && (!open->parent || !open->ancestors.empty()))
    return call_.owner_of(open->near);
  return call_.owner_of(session_in(request));
}

// The operation is first written to the audit trail of the first group, which knows which groups exist.
void Router::run_group_operation() {
  const auto& admin = base::get<lock::Admin>(call_.request());
  const auto* move = base::get_if<lock::MoveNames>(&admin);
  const auto* transfer = base::get_if<lock::TransferLeadership>(&admin);
  if (const auto movable = move != nullptr ? lock::check_movable(move->names) : base::Done{}; !movable)
    return call_.reply(movable.failure());
  const auto on_announced = [this, move, transfer](lock::Reply reply) {
    if (!base::holds_alternative<lock::MapChanged>(reply)) return call_.reply(std::move(reply));
    if (move == nullptr) return call_.submit(transfer->group);
    call_.move({move->names, move->to, call_.by()}, call_.groups().map().directory.groups_of(move->names),
               [this](lock::Reply moved) { call_.reply(std::move(moved)); });
  };
  const auto announcement =
      move != nullptr ? announcement_of(*move, std::nullopt) : announcement_of(*transfer);
  call_.side_request(GroupId(0), lock::Admin(lock::ChangeMap{announcement}), call_.by(), on_announced);
}

void Router::on_reply(const ReplySource& source, lock::Reply reply) {
  if (scatter_gather_) return scatter_gather_->on_reply(source.group, std::move(reply));
  // This server learned of other groups while the query was outstanding, so the reply may be partial.
  if (call_.groups().has_several() && spans_groups(call_.request()) &&
      !base::holds_alternative<lock::Changes>(reply)) {
    drop_watch_position(call_.request());
    return scatter_gather_.emplace(call_).restart();
  }
  call_.set_source(source);
  if (const auto* elsewhere = base::get_if<lock::Elsewhere>(&reply))
    return follow_redirect(source.group, *elsewhere);
  // This group has applied nothing, but a group that was tried earlier may have exported the request as a
  // waiter.
  const bool is_rejected =
      base::holds_alternative<lock::NotLeader>(reply) || base::holds_alternative<lock::Busy>(reply);
  if (is_rejected && call_.retries() > 0) return call_.reply(lock::LeadershipLost{});
  if (lock::is_interim(reply)) call_.set_may_wait_elsewhere(false);
  sessions_.reply(source.group, std::move(reply));
}

// The group `from` has applied nothing.
void Router::follow_redirect(GroupId from, const lock::Elsewhere& elsewhere) {
  if (!call_.retry()) return;
  const auto& request = call_.request();
  const auto* command = sequenced_in(request);
  if (command != nullptr && elsewhere.group == from) return sessions_.register_and_submit(from);
  const auto* acquire = command != nullptr ? base::get_if<lock::Acquire>(&command->operation) : nullptr;
  if (acquire != nullptr && acquire->wait && acquire->detached) call_.set_may_wait_elsewhere(true);
  const auto first = lock::name_in(request);
  if (lock::is_scoped(first) && elsewhere.name != first) {
    // The keys are split between two groups until their move is complete. A watch may have sent changes.
    const auto* query = base::get_if<lock::Query>(&request);
    if (query != nullptr && lock::stands(*query)) return call_.reply(lock::LeadershipLost{});
    return call_.reply(lock::Busy{kKeysMovingRetry, refusal(lock::Code::keys_are_moving)});
  }
  if (command != nullptr && elsewhere.name != first &&
      std::ranges::count(lock::names_in(command->operation), elsewhere.name) != 0)
    return colocate(from, elsewhere);
  // A group that has never owned the name points to the first group, from which the request would follow
  // every move of the name. If the directory names another group, the name is in transit to that one.
  const GroupId listed = call_.owner_of(elsewhere.name);
  const bool is_in_transit = !elsewhere.group && !elsewhere.name.empty() && listed && listed != from;
  call_.submit(is_in_transit ? listed : elsewhere.group);
}

// Moves another name of the request to `group`, which owns the request's first name.
void Router::colocate(GroupId group, const lock::Elsewhere& elsewhere) {
  // The flag had no effect, so the group runs level 2.
  if (sequenced_in(call_.request())->refuse_if_apart) return call_.reply(lock::LeadershipLost{});
  const auto submit_for_refusal = [this, group] {
    base::get<lock::Sequenced>(base::get<lock::Command>(call_.request())).refuse_if_apart = true;
    call_.submit(group);
  };
  const auto& groups = call_.groups();
  if (groups.map().directory.bytes() >= directory_bytes_max(groups)) return submit_for_refusal();
  const GroupId listed = call_.owner_of(elsewhere.name);
  call_.move({lock::only(elsewhere.name), group, server_identity()},
             {listed == group ? elsewhere.group : listed},
             [this, group, submit_for_refusal](const lock::Reply& reply) {
               base::holds_alternative<lock::Refused>(reply) ? submit_for_refusal() : call_.submit(group);
             });
}

}  // namespace host
