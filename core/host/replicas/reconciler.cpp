#include "core/host/replicas/reconciler.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/node/beginning.hpp"
#include "core/node/writes/epoch.hpp"

namespace host {

// After a start the first group replays its log. An outdated map would bring back, without its votes, a
// replica that has been erased since.
bool Reconciler::has_current_map() const {
  if (!replay_end_) return true;
  const auto& first = groups_.first();
  const auto term = first.raft().log().term_at(first.applied());
  return first.applied() >= replay_end_->index || term > replay_end_->term;
}

void Reconciler::run() {
  const auto& map = groups_.map();
  // A change of members may change their priorities.
  const std::tuple target(map.replicas_version, groups_.first().machine().level(),
                          groups_.membership_changes());
  if (reconciled_ == target || !has_current_map()) return;
  replay_end_.reset();
  bool all = erase_removed_groups();
  for (const auto& [group, replicas] : map.groups) all = reconcile(group, replicas) && all;
  if (all) reconciled_ = target;
}

// Returns true if no replica of a removed group is left.
bool Reconciler::erase_removed_groups() {
  const auto* placement = groups_.first().machine().placement();
  bool all = true;
  for (GroupId group(1); placement != nullptr && group <= placement->gone; group = group.next()) {
    const Replica* replica = groups_.find(group);
    if (groups_.is_bootstrapping(group) || (replica != nullptr && replica->is_stepping())) {
      all = false;
    } else if (replica != nullptr) {
      groups_.erase(group);
    }
  }
  return all;
}

// Returns true if the group's local replica matches the map now.
bool Reconciler::reconcile(GroupId group, const lock::Replicas& replicas) {
  if (groups_.is_bootstrapping(group)) return false;
  const NodeId id = replicas.on(groups_.self());
  if (const Replica* former = groups_.find(group); former != nullptr && former->id() != id) {
    if (former->is_stepping()) return false;
    groups_.erase(group);
  }
  if (!id) return true;
  if (groups_.find(group) == nullptr) {
    if (std::ranges::count(replicas.founding.founders, id) != 0)
      return bootstrap(group, id, replicas.founding), false;
    auto empty =
        node::recovered({.hard_state = {}, .snapshot = {}, .entries = {}, .pieces = {}, .replica = id},
                        groups_.config().limits, groups_.config().newest_level);
    CHECK(empty.ok());
    groups_.add(group, std::move(empty).value());
  }
  const auto& first = groups_.first();
  node::WantedMembers wanted{{}, replicas.last_id, replicas.version, first.machine().level()};
  for (const NodeId member : replicas.wanted) {
    wanted.members.emplace_back().id = member;
    if (const auto* server = first.raft().configuration().find(lock::server_of(group, member)))
      wanted.members.back().priority = server->priority;
  }
  if (std::exchange(groups_.find(group)->wanted, wanted) != wanted) groups_.enqueue(group, std::move(wanted));
  return true;
}

// The initial state is small, because it has no names yet.
void Reconciler::bootstrap(GroupId group, NodeId id, const lock::Founding& founding) {
  // The cluster before a restore may have had a group with this id.
  const raft::Index first(node::first_index_of(founding.epoch.floor.value, 0));
  raft::SnapshotMeta meta{
      {first, raft::Term(1)}, founding.stamp, {{}, founding.founders.back(), founding.level}};
  for (const NodeId founder : founding.founders) meta.configuration.members.emplace_back().id = founder;
  const auto& config = groups_.config();
  auto machine = lock::Machine::founded(group, *groups_.first().machine().placement(), config.limits);
  auto write = node::beginning(machine, meta, config.snapshots.piece_bytes);
  write.hard_state = raft::HardState{meta.at.term, std::nullopt};
  std::uint64_t bytes = 0;
  for (const auto& part : write.parts) bytes += part.bytes.size();
  node::Recovered state{{*write.hard_state, std::move(meta), {}, {}, id}, std::move(machine), bytes};
  groups_.bootstrap(group, std::move(state), std::move(write));
}

}  // namespace host
