#include "core/host/replicas/liveness.hpp"

#include <algorithm>
#include <utility>

namespace host {

// Several heartbeats may be lost before a leader times out.
Liveness::Liveness(const raft::Tuning& tuning)
    : interval_(tuning.election_min / 3), timeout_(tuning.election_max) {}

void Liveness::quiesce_as_leader(Instant now, GroupId group, std::vector<NodeId> servers) {
  forget(group);
  if (followers_.empty()) next_heartbeat_ = now;
  for (const NodeId server : servers) ++followers_[server];
  led_[group] = std::move(servers);
}

void Liveness::quiesce_as_follower(Instant now, GroupId group, NodeId leader) {
  const auto known = leaders_.find(group);
  if (known != leaders_.end() && known->second == leader) return;
  forget(group);
  leaders_[group] = leader;
  groups_by_leader_[leader].insert(group);
  last_frame_[leader] = now;  // The leader has just sent the message to quiesce.
}

void Liveness::forget(GroupId group) {
  if (const auto led = led_.extract(group)) {
    for (const NodeId server : led.mapped()) {
      if (--followers_.at(server) == 0) followers_.erase(server);
    }
  }
  if (const auto leader = leaders_.extract(group)) {
    auto& groups = groups_by_leader_.at(leader.mapped());
    groups.erase(group);
    if (groups.empty()) groups_by_leader_.erase(leader.mapped());
  }
}

std::vector<NodeId> Liveness::take_heartbeats(Instant now) {
  std::vector<NodeId> all;
  if (followers_.empty() || now < next_heartbeat_) return all;
  next_heartbeat_ = now + interval_;
  for (const auto& [server, groups] : followers_) all.push_back(server);
  return all;
}

std::vector<std::pair<NodeId, GroupId>> Liveness::take_timed_out(Instant now) {
  std::vector<std::pair<NodeId, GroupId>> all;
  for (const auto& [leader, groups] : groups_by_leader_) {
    if (now - last_frame_[leader] < timeout_) continue;
    for (const auto group : groups) all.emplace_back(leader, group);
  }
  for (const auto& [leader, group] : all) forget(group);
  return all;
}

Instant Liveness::wake_at() const {
  Instant at = followers_.empty() ? base::kNever : next_heartbeat_;
  for (const auto& [leader, groups] : groups_by_leader_) at = std::min(at, last_frame_.at(leader) + timeout_);
  return at;
}

}  // namespace host
