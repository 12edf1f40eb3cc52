#include "core/host/replicas/liveness.hpp"

#include <algorithm>
#include <utility>

namespace host {

// Some heartbeats may be lost before a leader is given up.
Liveness::Liveness(const raft::Tuning& tuning)
    : every_(tuning.election_min / 3), patience_(tuning.election_max) {}

void Liveness::rests_here(Instant now, GroupId group, std::vector<NodeId> servers) {
  is_awake(group);
  if (listeners_.empty()) speaks_at_ = now;
  for (const NodeId server : servers) ++listeners_[server];
  led_[group] = std::move(servers);
}

void Liveness::rests_on(Instant now, GroupId group, NodeId leader) {
  const auto known = leaders_.find(group);
  if (known != leaders_.end() && known->second == leader) return;
  is_awake(group);
  leaders_[group] = leader;
  resting_on_[leader].insert(group);
  heard_[leader] = now;  // that it may rest
}

void Liveness::is_awake(GroupId group) {
  if (const auto led = led_.extract(group)) {
    for (const NodeId server : led.mapped()) {
      if (--listeners_.at(server) == 0) listeners_.erase(server);
    }
  }
  if (const auto leader = leaders_.extract(group)) {
    auto& groups = resting_on_.at(leader.mapped());
    groups.erase(group);
    if (groups.empty()) resting_on_.erase(leader.mapped());
  }
}

std::vector<NodeId> Liveness::listeners(Instant now) {
  std::vector<NodeId> all;
  if (listeners_.empty() || now < speaks_at_) return all;
  speaks_at_ = now + every_;
  for (const auto& [server, groups] : listeners_) all.push_back(server);
  return all;
}

std::vector<std::pair<NodeId, GroupId>> Liveness::fallen_silent(Instant now) {
  std::vector<std::pair<NodeId, GroupId>> all;
  for (const auto& [leader, groups] : resting_on_) {
    if (now - heard_[leader] < patience_) continue;
    for (const auto group : groups) all.emplace_back(leader, group);
  }
  for (const auto& [leader, group] : all) is_awake(group);
  return all;
}

Instant Liveness::wake_at() const {
  Instant at = listeners_.empty() ? base::kNever : speaks_at_;
  for (const auto& [leader, groups] : resting_on_) at = std::min(at, heard_.at(leader) + patience_);
  return at;
}

}  // namespace host
