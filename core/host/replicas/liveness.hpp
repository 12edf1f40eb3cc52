// Whether the servers live whose groups rest here. Groups that rest send no heartbeats: a server that leads
// such groups sends one to each server that has any of them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/base/id.hpp"
#include "core/raft/types.hpp"

namespace host {

using base::GroupId;
using base::Instant;
using base::NodeId;

class Liveness {
 public:
  explicit Liveness(const raft::Tuning& tuning);

  // Anything that a server says.
  void heard(Instant now, NodeId from) { heard_[from] = now; }
  // This server leads that group, whose other replicas are on these.
  void rests_here(Instant now, GroupId group, std::vector<NodeId> servers);
  void rests_on(Instant now, GroupId group, NodeId leader);
  // Or is here no more.
  void is_awake(GroupId group);

  // Who is to be told now that this server lives.
  std::vector<NodeId> listeners(Instant now);
  // Groups whose leaders have been silent for too long; they are awake from now on.
  std::vector<std::pair<NodeId, GroupId>> fallen_silent(Instant now);
  // base::kNever while no group rests.
  Instant wake_at() const;

 private:
  base::Duration every_, patience_;
  std::map<NodeId, Instant> heard_;
  std::map<GroupId, std::vector<NodeId>> led_;      // here
  std::map<NodeId, std::size_t> listeners_;         // for how many of them
  std::map<NodeId, std::set<GroupId>> resting_on_;  // by their leader
  std::map<GroupId, NodeId> leaders_;
  Instant speaks_at_;
};

}  // namespace host
