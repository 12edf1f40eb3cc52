// Replicas begin and end on this server as the map says (lock/group_map.hpp).
#include <algorithm>

#include "core/base/check.hpp"
#include "core/host/replicas/local_groups.hpp"
#include "core/node/beginning.hpp"

namespace host {

// After a start the first group goes through its log again. A map of before would bring a replica back that
// was erased since, without its votes.
bool LocalGroups::has_current_map() const {
  if (!replayed_at_) return true;
  const auto term = first().raft().log().term_at(first().applied());
  return first().applied() >= replayed_at_->index || term > replayed_at_->term;
}

void LocalGroups::follow_map() {
  const std::pair wanted(map().replicas_version, first().machine().level());
  if (followed_ == wanted || !has_current_map()) return;
  replayed_at_.reset();
  bool all = true;
  for (const auto& [group, replicas] : map().groups) all = follow(group, replicas) && all;
  if (all) followed_ = wanted;
}

bool LocalGroups::follow(GroupId group, const lock::Replicas& replicas) {
  if (unborn_.contains(group)) return false;
  const NodeId id = replicas.on(self());
  if (const Replica* former = find(group); former != nullptr && former->id() != id) {
    if (former->is_stepping()) return false;
    erase(group);
  }
  if (!id) return true;
  if (find(group) == nullptr) {
    if (std::ranges::count(replicas.founding.founders, id) != 0)
      return found(group, id, replicas.founding), false;
    auto nothing =
        node::recovered({.hard_state = {}, .snapshot = {}, .entries = {}, .pieces = {}, .replica = id},
                        config_.limits, config_.newest_level);
    CHECK(nothing.ok());
    begin(group, std::move(nothing).value());
  }
  node::WantedMembers wanted{{}, replicas.last_id, replicas.version, first().machine().level()};
  for (const NodeId member : replicas.wanted) {
    wanted.members.emplace_back().id = member;
    if (const auto* server = first().raft().configuration().find(lock::server_of(group, member)))
      wanted.members.back().priority = server->priority;
  }
  if (std::exchange(find(group)->wanted, wanted) != wanted) tell(group, std::move(wanted));
  return true;
}

// The first state is small: it has no names yet.
void LocalGroups::found(GroupId group, NodeId id, const lock::Founding& founding) {
  raft::SnapshotMeta meta{
      {raft::Index(1), raft::Term(1)}, founding.stamp, {{}, founding.founders.back(), founding.level}};
  for (const NodeId founder : founding.founders) meta.configuration.members.emplace_back().id = founder;
  auto machine = lock::Machine::founded(group, *first().machine().placement(), config_.limits);
  auto beginning = node::beginning(machine, meta, config_.snapshots.piece_bytes);
  beginning.hard_state = raft::HardState{meta.at.term, std::nullopt};
  std::uint64_t bytes = 0;
  for (const auto& part : beginning.parts) bytes += part.bytes.size();
  unborn_[group] = {{*beginning.hard_state, std::move(meta), {}, {}, id}, std::move(machine), bytes};
  write(group, id, std::move(beginning));
}

// Each draws its election timeouts for itself.
void LocalGroups::begin(GroupId group, node::Recovered recovered) {
  auto config = config_;
  config.group = group;
  config.raft.self = recovered.raft.replica;
  config.raft.seed += group.value << 32;
  CHECK(lock::server_of(group, config.raft.self) == self());
  replicas_[group] = std::make_unique<Replica>(config, std::move(recovered), ports_.clock.now());
  wants_run(group);
  if (room_) tell(group, node::DiskSpace{*room_});
}

// Behind the entry of the first group that says so: a server that starts finds that one, or the replica.
void LocalGroups::erase(GroupId group) {
  raft::Write erasure;
  erasure.erases = true;
  const NodeId id = replicas_.at(group)->id();
  write(group, id, std::move(erasure));
  wake(group, base::kNever);
  wakes_.erase(group);
  liveness_.is_awake(group);
  keep_counters(erased_, replicas_.at(group)->node().metrics());
  replicas_.erase(group);
  listener_.erased(group);
  ports_.observer.erased(group, id);
}

}  // namespace host
