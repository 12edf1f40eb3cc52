#include "core/host/routing/router.hpp"

#include <algorithm>
#include <utility>

#include "core/host/routing/colocation.hpp"
#include "core/host/routing/range_move.hpp"
#include "core/host/routing/routed_call.hpp"

namespace host {
namespace {

void take_snapshots_from(RoutedCall& call, GroupId first, lock::SnapshotTaken sum) {
  const auto& replicas = call.groups().replicas();
  auto next = replicas.lower_bound(first);
  while (next != replicas.end() && call.groups().find_usable(next->first) == nullptr) ++next;
  if (next == replicas.end()) return call.reply(sum);
  const GroupId group = next->first;
  call.side_request(group, call.request(), call.by(), [&call, group, sum](lock::Reply reply) {
    const auto* taken = base::get_if<lock::SnapshotTaken>(&reply);
    if (taken == nullptr) return call.reply(std::move(reply));
    take_snapshots_from(call, group.next(), {group ? sum.index : taken->index, sum.bytes + taken->bytes});
  });
}

// Makes every replica on this server take a snapshot. The reply has the index of the first group and the size
// of all snapshots. The groups take turns, so that the server needs the disk space of only one more snapshot.
void take_local_snapshots(RoutedCall& call) {
  take_snapshots_from(call, GroupId(0), {});
}

// A watch's positions may be in groups that this server does not know yet.
bool has_unknown_position(const LocalGroups& groups, const lock::Request& request) {
  const auto* watch = lock::query_in<lock::Watch>(request);
  return watch != nullptr && std::ranges::any_of(watch->positions, [&](const auto& position) {
           return !groups.knows(position.first) || lock::group_at(position.second) != position.first;
         });
}

// Only the name of a lock tells which group has the request that a Cancel or a Leave refers to.
bool lacks_lock_name(const lock::Request& request) {
  const auto* command = lock::command_in<lock::Sequenced>(request);
  return command != nullptr && lock::name_in(request).empty() &&
         (base::holds_alternative<lock::Cancel>(command->operation) ||
          base::holds_alternative<lock::Leave>(command->operation));
}

bool is_backup_of_unknown_group(const LocalGroups& groups, const lock::Request& request) {
  const auto* backup = lock::query_in<lock::GetBackup>(request);
  return backup != nullptr && !groups.knows(backup->group);
}

}  // namespace

void Router::start() {
  const auto& groups = call_.groups();
  if (!groups.lacks_group_of_session(call_.request()) && !is_backup_of_unknown_group(groups, call_.request()))
    return route();
  // After any linearizable query, this server's map is at least as new as it was when the query began.
  call_.side_request(
      GroupId(0), lock::Query(lock::GetSettings{}), server_identity(), [this](const lock::Reply& reply) {
        base::holds_alternative<lock::Settings>(reply) ? route() : call_.reply(lock::NotLeader{});
      });
}

void Router::route() {
  auto& request = call_.request();
  sessions_.find_owner();
  if (is_group_operation(request)) return run_group_operation();
  const bool cannot_resume = has_unknown_position(call_.groups(), request);
  if (cannot_resume) drop_watch_position(request);
  if (!call_.groups().has_several()) return call_.submit(GroupId(0), call_.message().pass_on);
  if (lock::admin_in<lock::TakeSnapshot>(request)) return take_local_snapshots(call_);
  const auto* backup = lock::query_in<lock::GetBackup>(request);
  if (is_backup_of_unknown_group(call_.groups(), request) ||
      (backup != nullptr && call_.is_removed(backup->group)))
    return call_.reply(refusal(lock::Code::no_such_group, backup->group));
  if (spans_groups(call_.groups().map(), request)) {
    scatter_gather_.emplace(call_);
    return cannot_resume ? scatter_gather_->restart() : scatter_gather_->start();
  }
  if (lacks_lock_name(request)) return call_.reply(refusal(lock::Code::name_empty));
  call_.submit(choose_group());
}

GroupId Router::choose_group() const {
  const auto& request = call_.request();
  if (const auto name = lock::name_in(request); !name.empty()) return call_.owner_of(name);
  if (const auto* backup = lock::query_in<lock::GetBackup>(request)) return backup->group;
  // A child session opens in its parent's group, unless it lists all its ancestors.
  const auto* open = lock::command_in<lock::OpenSession>(request);
  // An earlier copy may have opened the session there, while that was the only group.
  if (open != nullptr && open->nonce != 0) return GroupId(0);
  if (open != nullptr && !open->near.empty() && (!open->parent || !open->ancestors.empty()))
    return call_.owner_of(open->near);
  return call_.owner_of(session_in(request));
}

// The operation is first written to the audit trail of the first group, which knows which groups exist.
void Router::run_group_operation() {
  const auto* transfer = lock::admin_in<lock::TransferLeadership>(call_.request());
  if (transfer == nullptr) return call_.submit(GroupId(0));
  call_.side_request(GroupId(0), lock::Admin(lock::ChangeMap{announcement_of(*transfer)}), call_.by(),
                     [this, transfer](lock::Reply reply) {
                       if (!base::holds_alternative<lock::MapChanged>(reply))
                         return call_.reply(std::move(reply));
                       call_.submit(transfer->group);
                     });
}

void Router::on_reply(const ReplySource& source, lock::Reply reply) {
  if (scatter_gather_) return scatter_gather_->on_reply(source.group, std::move(reply));
  // This server learned of other groups while the query was outstanding, so the reply may be partial.
  if (call_.groups().has_several() && spans_groups(call_.groups().map(), call_.request()) &&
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
  if (auto* page = base::get_if<lock::Keys>(&reply); page != nullptr && !split_keys_.complete(*page)) return;
  if (lock::is_interim(reply)) call_.set_may_wait_elsewhere(false);
  sessions_.reply(source.group, std::move(reply));
}

// The group `from` has applied nothing.
void Router::follow_redirect(GroupId from, const lock::Elsewhere& elsewhere) {
  if (!call_.retry()) return;
  const auto& request = call_.request();
  const auto* command = lock::command_in<lock::Sequenced>(request);
  if (command != nullptr && elsewhere.group == from) return sessions_.register_and_submit(from);
  const auto* acquire = command != nullptr ? base::get_if<lock::Acquire>(&command->operation) : nullptr;
  if (acquire != nullptr && acquire->wait && acquire->detached) call_.set_may_wait_elsewhere(true);
  const auto first = lock::name_in(request);
  if (!elsewhere.name.empty() && elsewhere.name != first) {
    if (lock::is_scoped(first)) return split_keys_.on_missing(from, elsewhere);
    if (command != nullptr && std::ranges::count(lock::names_in(command->operation), elsewhere.name) != 0)
      return colocate(call_, from, elsewhere);
  }
  // A group that has never owned the name points to the first group, from which the request would follow
  // every move of the name. If the directory names another group, the name is in transit to that one.
  const GroupId listed = call_.owner_of(elsewhere.name);
  const bool is_in_transit = !elsewhere.group && !elsewhere.name.empty() && listed && listed != from;
  call_.submit(is_in_transit || call_.is_removed(elsewhere.group) ? listed : elsewhere.group);
}

}  // namespace host
