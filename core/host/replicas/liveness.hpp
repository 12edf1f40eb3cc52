// Detects failed leaders of quiescent groups, which send no heartbeats of their own. A server that leads such
// groups sends one heartbeat to each server that has a replica of any of them.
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

  // Any frame counts as a heartbeat.
  void on_frame(Instant now, NodeId from) { last_frame_[from] = now; }
  // `servers` have the group's other replicas.
  void quiesce_as_leader(Instant now, GroupId group, std::vector<NodeId> servers);
  void quiesce_as_follower(Instant now, GroupId group, NodeId leader);
  // Stops tracking a group that is active again or was erased.
  void forget(GroupId group);

  // Returns the servers that need a heartbeat now.
  std::vector<NodeId> take_heartbeats(Instant now);
  // Returns and forgets the groups whose leaders have been silent for too long.
  std::vector<std::pair<NodeId, GroupId>> take_timed_out(Instant now);
  // Returns base::kNever while no group is quiescent.
  Instant wake_at() const;

 private:
  base::Duration interval_, timeout_;
  std::map<NodeId, Instant> last_frame_;
  std::map<GroupId, std::vector<NodeId>> led_;
  std::map<NodeId, std::size_t> followers_;  // The value counts the groups in led_ that the server has.
  std::map<NodeId, std::set<GroupId>> groups_by_leader_;
  std::map<GroupId, NodeId> leaders_;
  Instant next_heartbeat_;
};

}  // namespace host
