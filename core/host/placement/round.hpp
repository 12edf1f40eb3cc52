// The inputs and the decisions of one planning round.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "core/host/placement/group_tracker.hpp"
#include "core/host/ports/tuning.hpp"
#include "core/raft/types.hpp"

namespace host {

struct Round {
  Instant now;
  const Tuning& tuning;
  const lock::GroupMap& map;
  const raft::Configuration& members;
  GroupTracker& groups;
  std::map<NodeId, base::Duration> silence = {};  // Only these servers may have replicas.
  std::vector<Decision> decisions = {};

  bool is_busy(GroupId group) const { return groups.is_busy(now, group); }
  bool is_ready(GroupId group) const { return groups.is_ready(now, group); }
  bool is_responsive(NodeId server) const {
    const auto at = silence.find(server);
    return at != silence.end() && at->second < std::chrono::seconds(1);
  }
  void decide(GroupId group, Decision::Action action, std::string why) {
    decisions.push_back({group, std::move(action), std::move(why)});
    groups.on_decided(now, decisions.back());
  }
};

}  // namespace host
