// Decides where replicas are, which server leads, and which groups are split or merged. It works from the map
// and the servers' reports, and executes nothing. It resembles the placement drivers of TiKV and RheaKV, but
// runs in the first group's leader instead of a separate service.
#pragma once

#include <vector>

#include "core/host/placement/borrowed_names.hpp"
#include "core/host/placement/range_planner.hpp"
#include "core/host/placement/replica_planner.hpp"
#include "core/node/node.hpp"

namespace host {

class Planner {
 public:
  struct Cluster {
    const lock::GroupMap& map;
    const raft::Configuration& members;
    std::vector<node::Candidate> candidates;
    std::vector<NodeId> slow =
        {};  // They have yet to store an entry of the first group that is a second old.
  };

  explicit Planner(const Tuning& tuning = {}) : tuning_(tuning), groups_(tuning.decision_timeout) {}

  void on_report(Instant now, NodeId from, const wire::Report& report, const lock::PlacementPolicy& policy) {
    groups_.on_report(now, from, report, policy);
  }
  // The groups of a decision get no further one until on_finished() or a timeout.
  std::vector<Decision> decide(Instant now, const Cluster& cluster);
  // Returns the groups whose idea of the cluster-wide quotas is out of date, each with its update.
  std::map<GroupId, lock::SetUsageElsewhere> usage_updates(Instant now, const lock::GroupMap& map);
  // The decision has succeeded or failed. Returns how long its group pauses after a refused move.
  std::optional<base::Duration> on_finished(Instant now, const Decision& decision, bool is_refused = false);

 private:
  Tuning tuning_;
  GroupTracker groups_;
  ReplicaPlanner replicas_;
  RangePlanner ranges_;
  BorrowedNames borrowed_;
};

}  // namespace host
